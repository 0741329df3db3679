// The package database has the printed code.
package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"syscall"
	"time"
	"unsafe"

	"./database"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Go does not reveal its monotonic clock.
func monotonic() int64 {
	var now syscall.Timespec
	syscall.Syscall(syscall.SYS_CLOCK_GETTIME, 1, uintptr(unsafe.Pointer(&now)), 0)
	return now.Nano()
}

// A pool opens connections only on demand.
func fill(ctx context.Context, pool *pgxpool.Pool) {
	for count := pool.Stat().MaxConns(); count > 0; count-- {
		if connection, err := pool.Acquire(ctx); err == nil {
			defer connection.Release()
		}
	}
}

func main() {
	ctx := context.Background()
	pool, err := database.NewPool(ctx)
	if err != nil {
		panic(err)
	}
	for commits := 0; ; time.Sleep(50 * time.Millisecond) {
		id := make([]byte, 16)
		rand.Read(id)
		row, sent := fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:]), monotonic()
		if _, err := pool.Exec(ctx, "INSERT INTO sale VALUES ($1)", row); err != nil {
			fmt.Println("failed:", err)
			commits = 0
			continue
		}
		fmt.Println(row, sent, monotonic())
		if commits++; commits == 40 {
			go fill(ctx, pool)
		}
	}
}
