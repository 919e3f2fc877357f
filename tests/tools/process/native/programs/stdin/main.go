// Copies stdin to stdout. It is built with one other file of this folder, which defines read.
package main

import (
	"fmt"
	"io"
	"os"
	"time"
)

func main() {
	os.Stdin.Read(nil) // a program without this method would be ruled out for that alone
	buffer := make([]byte, 100)
	for {
		count, err := read(buffer)
		if err == io.EOF || count == 0 && err == nil {
			break
		}
		if err != nil {
			panic(err)
		}
		os.Stdout.Write(buffer[:count])
	}
	// Many nodes ignore the end of their input. Timers must still fire.
	time.AfterFunc(10*time.Millisecond, func() {
		fmt.Println("end")
		os.Exit(0)
	})
	for {
		read(buffer)
	}
}
