// A correct node for unique ids. It uses the parts of Go's library that differ in WebAssembly.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"os/user"
	"runtime"
	"sync/atomic"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func expect(holds bool) {
	if !holds {
		panic("unlike a native program")
	}
}

func useMachine() {
	expect(runtime.NumCPU() > 1)
	expect(len(must(net.Interfaces())) > 0 && len(must(net.InterfaceAddrs())) > 0)
	expect(len(must(os.ReadDir(os.TempDir()))) == 0)
	must(os.Executable())
	must(user.Current())
	must(time.LoadLocation("Europe/Paris"))
	must(io.ReadFull(must(os.Open("/dev/urandom")), make([]byte, 8)))
	for _, device := range []string{os.DevNull, "/dev/stderr"} {
		must(must(os.OpenFile(device, os.O_WRONLY, 0)).WriteString(device + "\n"))
	}

	settings := os.Getenv("SETTINGS")
	expect(string(must(os.ReadFile(settings))) == "fast")
	must(0, os.Rename(settings, settings+".old"))
	_, err := os.Stat(settings)
	expect(os.IsNotExist(err))
	os.Unsetenv("SETTINGS")
	expect(os.Getenv("SETTINGS") == "")
}

func main() {
	useMachine()
	if address := os.Getenv("DATABASE"); address != "" {
		must(net.Dial("tcp", address))
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	signal.Stop(signals)
	signal.Notify(signals, os.Interrupt)
	var count atomic.Int64
	go serve(&count)
	for count.Load() < 2 {
		runtime.Gosched()
	}
	<-signals
}

func serve(count *atomic.Int64) {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var m struct {
			Src, Dest string
			Body      map[string]any
		}
		if in.Decode(&m) != nil {
			os.Exit(0)
		}
		body := map[string]any{"type": fmt.Sprint(m.Body["type"], "_ok"), "in_reply_to": m.Body["msg_id"]}
		if n := count.Add(1); n > 1 {
			body["id"] = fmt.Sprint(os.Getpid(), "-", n)
		}
		out.Encode(map[string]any{"src": m.Dest, "dest": m.Src, "body": body})
	}
}
