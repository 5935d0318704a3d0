// Package threshold has the sizes, in operations, at which a check changes how it works. They are chosen for speed, and
// must not change a verdict. They are variables so that tests can lower them between checks, which makes small
// histories take the paths of large ones.
package threshold
