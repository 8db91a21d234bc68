// Runs the commands of ../../refusals/cases.py with go-zookeeper.
package main

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/go-zookeeper/zk"
)

const connectionLoss = -4

func main() {
	conn, _, err := zk.Connect(os.Args[1:], 30*time.Second)
	if err != nil {
		panic(err)
	}
	defer conn.Close()
	var firstWatch <-chan zk.Event
	for {
		var command, path string
		var bytes int
		if _, err := fmt.Scan(&command, &path, &bytes); err != nil {
			return
		}
		var err error
		switch command {
		case "create":
			_, err = conn.Create(path, make([]byte, bytes), 0, zk.WorldACL(zk.PermAll))
		case "ephemeral":
			_, err = conn.Create(path, make([]byte, bytes), zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
		case "list":
			_, _, err = conn.Children(path)
		case "watch":
			var watch <-chan zk.Event
			if _, _, watch, err = conn.ExistsW(path); firstWatch == nil {
				firstWatch = watch
			}
		case "event":
			err = (<-firstWatch).Err
		}
		fmt.Println(codeOf(err), conn.SessionID())
	}
}

// The client has no name for OPERATIONTIMEOUT, SYSTEMERROR or QUOTAEXCEEDED, and puts the number into its message.
func codeOf(err error) int {
	if err == nil {
		return 0
	}
	var code int
	if _, failure := fmt.Sscanf(err.Error(), "unknown error: %d", &code); failure == nil {
		return code
	}
	var system *os.SyscallError
	if errors.Is(err, zk.ErrConnectionClosed) || errors.Is(err, zk.ErrNoServer) || errors.As(err, &system) {
		return connectionLoss
	}
	panic(err)
}
