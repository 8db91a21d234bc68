// Command locks is the lock client for etcd. src/lock-client.ts describes its arguments, commands and replies.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	lock    = "/rookery-bench-lock"
	watched = "/rookery-bench-watched"
	timeout = time.Minute
)

var ctx = context.Background()

func main() {
	hosts := strings.Split(os.Args[1], ",")
	sessions := make([]*concurrency.Session, must(strconv.Atoi(os.Args[2])))
	for i := range sessions {
		client := must(clientv3.New(clientv3.Config{Endpoints: []string{hosts[i%len(hosts)]}, DialTimeout: timeout}))
		sessions[i] = must(concurrency.NewSession(client))
	}
	events := arrivals(sessions[1].Client())
	fmt.Println("ready")
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		words := strings.Fields(input.Text())
		until := time.Now().Add(time.Duration(must(strconv.Atoi(words[1]))) * time.Millisecond)
		var times []int64
		if words[0] == "lock" {
			times = contend(sessions[:must(strconv.Atoi(words[2]))], until)
		} else {
			times = watch(sessions[0].Client(), events, until)
		}
		fmt.Printf("result %s\n", must(json.Marshal(times)))
	}
}

// arrivals reports when each watch event arrives. The watch is established when it returns.
func arrivals(client *clientv3.Client) <-chan time.Time {
	responses := client.Watch(ctx, watched, clientv3.WithCreatedNotify())
	<-responses
	events := make(chan time.Time, 1)
	go func() {
		for response := range responses {
			for range response.Events {
				events <- time.Now()
			}
		}
	}()
	return events
}

func contend(sessions []*concurrency.Session, until time.Time) []int64 {
	var held atomic.Bool
	var loops sync.WaitGroup
	var results sync.Mutex // Guards waits and lastHolder.
	waits, lastHolder := []int64{}, -1
	for self, session := range sessions {
		mutex := concurrency.NewMutex(session, lock)
		loops.Add(1)
		go func() {
			defer loops.Done()
			for from := time.Now(); from.Before(until); from = time.Now() {
				check(mutex.Lock(ctx))
				if held.Swap(true) {
					log.Fatal("two contenders hold the lock")
				}
				results.Lock()
				if now := time.Now(); lastHolder != self && now.Before(until) {
					waits = append(waits, now.Sub(from).Microseconds())
				}
				lastHolder = self
				results.Unlock()
				held.Store(false)
				check(mutex.Unlock(ctx))
			}
		}()
	}
	loops.Wait()
	return waits
}

func watch(writer *clientv3.Client, events <-chan time.Time, until time.Time) []int64 {
	value := strings.Repeat("x", 128)
	delays := []int64{}
	for from := time.Now(); from.Before(until); from = time.Now() {
		must(writer.Put(ctx, watched, value))
		select {
		case arrived := <-events:
			if arrived.Before(from) {
				log.Fatal("a watch event came before its write")
			}
			delays = append(delays, arrived.Sub(from).Microseconds())
		case <-time.After(timeout):
			log.Fatal("a write had no watch event")
		}
	}
	return delays
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
