- rule: The proxy's sockets are in no directory of another user.
  file: socket_unix.go
  old: 'int(stat.Uid) == os.Geteuid()'
  new: 'stat != nil'
  test: TestDirectoryOfAnotherUserIsNotPrivate

- rule: The proxy's sockets are in no directory that other users can enter.
  file: socket_unix.go
  old: '&0o077 == 0'
  new: '&0o007 == 0'
  test: TestDirectoryMustBePrivate

- rule: The directory of the proxy's sockets is not reached through a link.
  file: socket.go
  old: 'os.Lstat(directory)'
  new: 'os.Stat(directory)'
  test: TestDirectoryMustBePrivate

- rule: A proxy checks the directory before it takes orders there.
  file: socket.go
  old: 'if err := checkPrivate(directory); err != nil {'
  new: 'if err := checkPrivate(directory); false {'
  test: TestDirectoryMustBePrivate

- rule: A search checks the directory before it trusts a proxy there.
  file: control.go
  old: '} else if err != nil {'
  new: '} else if false {'
  test: TestDirectoryMustBePrivate

- rule: A pause ends when its search dies.
  file: gate.go
  old: "\tg.release()\n"
  new: ''
  test: TestPauseEndsWhenSearchIsKilled

- rule: A pause ends at its limit, even if the search hangs.
  file: gate.go
  old: 'time.After(g.pauseLimit)'
  new: 'time.After(time.Hour)'
  test: TestPauseEndsAtItsLimit

- rule: The proxy does not take a part of a password for the server's host.
  file: route.go
  old: 'strings.Contains(parsed.Path+parsed.RawQuery+parsed.Fragment, "@")'
  new: 'false'
  test: TestBadRouteShowsNoPassword

- rule: A route with a password is refused.
  file: route.go
  old: 'if hasPassword || '
  new: 'if hasPassword && '
  test: TestBadRouteShowsNoPassword

- rule: A route that asks for TLS is refused.
  file: route.go
  old: 'hasOtherParameters || !slices'
  new: 'hasOtherParameters && !slices'
  test: TestBadRouteShowsNoPassword
