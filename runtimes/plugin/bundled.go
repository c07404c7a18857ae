package main

import (
	"os"
	"path/filepath"
	"syscall"
)

// execBundled replaces this process with a standard plugin from the Kubernetes image, and returns
// only on failure. Distributions link those plugins against their own glibc, which a node may lack,
// so CniPlugins installs this executable under their names, and them with their loader beside it.
func execBundled(name string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	bundle := filepath.Join(filepath.Dir(self), "weft-bundled")
	loader := filepath.Join(bundle, "ld.so")
	return syscall.Exec(loader, []string{loader, "--library-path", bundle, filepath.Join(bundle, name)}, os.Environ())
}
