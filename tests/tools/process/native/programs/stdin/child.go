package main

import "os"

func init() {
	files := []*os.File{os.Stdin, os.Stdout}
	cat, _ := os.StartProcess("/bin/cat", []string{"cat"}, &os.ProcAttr{Files: files})
	cat.Wait()
}

func read(buffer []byte) (int, error) {
	return os.Stdin.Read(buffer)
}
