package subject

import (
	"os"
	"os/exec"
	"testing"
	"time"
)

func TestAll(t *testing.T) {
	n, _ := parse("7")
	double(&n)
	if _, err := parse("x"); err != nil || n != 6 || first != 0 || primes[2] != 5 {
		t.Fail()
	}
}

func TestChild(t *testing.T) {
	child := exec.Command(os.Args[0], "-test.run=TestAll")
	child.Env = []string{}
	if child.Run() != nil {
		t.Fail()
	}
}

func TestThorough(t *testing.T) {
	if os.Getenv("PINYON_THOROUGH") == "1" {
		TestAll(t)
	}
}

func TestBrokenIfThorough(t *testing.T) {
	if os.Getenv("PINYON_THOROUGH") == "1" {
		t.Fail()
	}
}

func TestBroken(t *testing.T) { t.Fail() }

func TestEndless(t *testing.T) { time.Sleep(time.Hour) }
