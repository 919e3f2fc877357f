package main

import (
	"os"
	"os/exec"
)

func init() {
	cat := exec.Command("cat")
	cat.Stdin, cat.Stdout = os.Stdin, os.Stdout
	cat.Run()
}

func read(buffer []byte) (int, error) {
	return os.Stdin.Read(buffer)
}
