// Package catalog describes the real stores that have an adapter in the module kvstores/adapters. An adapter is a
// separate program that connects Pinyon's test harness to one kind of store. The command lists the stores from here
// without linking their client libraries, and each adapter takes its claim from here.
//
// [Names] lists the stores. [Lookup] finds a [Store] by its name, and [ByScheme] by the scheme of a URL. [ClusterNames]
// and [ClusterFile] give the cluster files that come with Pinyon, which say how to start a store on a private network.
package catalog

// catalog.go has the registry; read it first. To add a store, add a file that calls Register.
