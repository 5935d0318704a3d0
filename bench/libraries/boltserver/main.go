package main

// This file is the whole server. It opens and checks the database, and runs each command as one transaction.

import (
	"bufio"
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"strings"
	"sync"

	bolt "go.etcd.io/bbolt"
)

// copies is how many times over each value is stored, so that it spans several sectors and a torn one is noticed.
const copies = 300

var bucket = []byte("kv")

type server struct {
	db *bolt.DB
	// mu keeps reads out while a write commits. A reader could otherwise see the commit before it has been synced.
	mu sync.Mutex
}

func main() {
	address := flag.String("listen", "127.0.0.1:6379", "serve clients at this `address`")
	noSync := flag.Bool("no-sync", false, "do not sync commits")
	flag.Parse()
	db, err := open(*noSync)
	if err != nil {
		log.Fatal(err)
	}
	listener, err := net.Listen("tcp", *address)
	if err != nil {
		log.Fatal(err)
	}
	s := &server{db: db}
	for {
		conn, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go s.serve(conn)
	}
}

// open opens or creates the database, and fails if bbolt's own check finds it corrupt.
func open(noSync bool) (*bolt.DB, error) {
	db, err := bolt.Open("db", 0o600, &bolt.Options{NoSync: noSync})
	if err != nil {
		return nil, err
	}
	return db, db.Update(func(tx *bolt.Tx) error {
		var problems []error
		for problem := range tx.Check() {
			problems = append(problems, problem)
		}
		if problems != nil {
			return fmt.Errorf("the database is corrupt: %w", errors.Join(problems...))
		}
		_, err := tx.CreateBucketIfNotExists(bucket)
		return err
	})
}

// serve answers the commands of one client, until its connection fails.
func (s *server) serve(conn net.Conn) {
	defer conn.Close()
	in := bufio.NewReader(conn)
	for {
		command, err := readCommand(in)
		if err != nil {
			return
		}
		reply, err := s.perform(command)
		if err != nil {
			reply = "-ERR " + err.Error()
		}
		if _, err := io.WriteString(conn, reply+"\r\n"); err != nil {
			return
		}
	}
}

// readCommand reads an array of strings, each of which is preceded by its length.
func readCommand(in *bufio.Reader) ([][]byte, error) {
	var count uint8
	if _, err := fmt.Fscanf(in, "*%d\n", &count); err != nil {
		return nil, err
	}
	var command [][]byte
	for range count {
		var length uint16
		if _, err := fmt.Fscanf(in, "$%d\n", &length); err != nil {
			return nil, err
		}
		word := make([]byte, int(length)+len("\r\n"))
		if _, err := io.ReadFull(in, word); err != nil {
			return nil, err
		}
		command = append(command, word[:length])
	}
	return command, nil
}

// perform runs a command, and returns its reply without the final line break.
func (s *server) perform(command [][]byte) (reply string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case len(command) == 2 && strings.EqualFold(string(command[0]), "GET"):
		err = s.db.View(func(tx *bolt.Tx) error {
			reply = replyWith(tx.Bucket(bucket).Get(command[1]))
			return nil
		})
		return reply, err
	case len(command) == 3 && strings.EqualFold(string(command[0]), "SET"):
		return "+OK", s.db.Update(func(tx *bolt.Tx) error {
			return tx.Bucket(bucket).Put(command[1], bytes.Repeat(command[2], copies))
		})
	}
	return "", errors.New("unknown command")
}

// replyWith returns the reply to a GET that found the given bytes.
func replyWith(stored []byte) string {
	if stored == nil {
		return "$-1"
	}
	value := stored[:len(stored)/copies]
	if !bytes.Equal(stored, bytes.Repeat(value, copies)) {
		value = []byte(`"torn"`) // no client writes this value, so the check reports it
	}
	return fmt.Sprintf("$%d\r\n%s", len(value), value)
}
