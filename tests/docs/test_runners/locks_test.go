// Runs `lockstep test` from `go test`.
package locks

import (
	"flag"
	"os"
	"os/exec"
	"testing"
)

func TestLocksProtectTheData(t *testing.T) {
	// Go cannot see which files Lockstep reads. Without this log, it never caches the result.
	os.Remove(flag.Lookup("test.testlogfile").Value.String())
	if output, err := exec.Command("lockstep", "test").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
}
