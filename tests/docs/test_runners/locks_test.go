// Runs `lockstep test` from `go test`.
package locks

import (
	"os/exec"
	"testing"
)

func TestLocksProtectTheData(t *testing.T) {
	if output, err := exec.Command("lockstep", "test").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
}
