// Pinyon-zookeeper is the adapter behind pinyon run --store zookeeper, and behind zookeeper:// URLs.
//
// Package adapter says what an adapter does. This one starts an ensemble, which is ZooKeeper's word for a cluster, or
// attaches to servers that are running. Each key is a znode. The hints are zxids, the numbers by which ZooKeeper
// orders its writes; tap.go reads them off the connection. relay.go keeps leader elections from bypassing Pinyon's
// proxies.
//
// Read main.go first, and then client.go.
package main
