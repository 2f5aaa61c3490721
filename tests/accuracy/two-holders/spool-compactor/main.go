// This worker compacts a shared spool under a file lock, and removes the lock file afterward.
package main

import (
	"fmt"
	"os"
	"syscall"
	"time"
)

const path = "/dev/shm/shared/spool.lock"

// isCurrent reports whether the path still refers to the open file.
func isCurrent(file *os.File) bool {
	opened, err := file.Stat()
	if err != nil {
		return false
	}
	named, err := os.Stat(path)
	return err == nil && os.SameFile(opened, named)
}

func acquire(wrong bool) *os.File {
	for {
		file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
		if err != nil {
			fmt.Println("open failed:", err)
			time.Sleep(200 * time.Millisecond)
			continue
		}
		err = syscall.Flock(int(file.Fd()), syscall.LOCK_EX)
		// The previous holder may have removed the file while this process waited.
		if err == nil && (wrong || isCurrent(file)) {
			return file
		}
		file.Close()
		time.Sleep(10 * time.Millisecond)
	}
}

func main() {
	wrong := len(os.Args) > 1 && os.Args[1] == "wrong"
	for round := 0; round < 8; round++ {
		fmt.Println(`{"wants": "spool"}`)
		file := acquire(wrong)
		fmt.Println(`{"holds": "spool"}`)
		time.Sleep(120 * time.Millisecond)
		fmt.Println(`{"releases": "spool"}`)
		if err := os.Remove(path); err != nil {
			fmt.Println("cleanup failed:", err)
		}
		file.Close()
		time.Sleep(time.Duration(200+50*(round%4)) * time.Millisecond)
	}
}
