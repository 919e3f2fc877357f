package main

import (
	"fmt"
	"math/rand"
	"os"
	"time"
)

func main() {
	late := make(chan int)
	go func() {
		time.Sleep(time.Minute)
		late <- rand.Int()
	}()
	fmt.Println(<-late, time.Now().UnixNano(), os.Getpid())
}
