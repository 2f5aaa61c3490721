// Uses pgx for drivers_test.py. The argument is the server's host name.
package main

import (
	"context"
	"math/big"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

const insert = "INSERT INTO items VALUES ($1, $2, $3, $4, $5, $6)"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func mustFail(_ any, err error) {
	if err == nil {
		panic("the statement succeeded")
	}
}

func item(id int) []any {
	note := pgtype.Text{String: `it's "$1", \ é`, Valid: id%3 != 0}
	price := pgtype.Numeric{Int: big.NewInt(-120050), Exp: int32(1 - id), Valid: true}
	due := time.Date(1999, 12, 31, 23, 59, 59, 250e6, time.UTC)
	return []any{id, -5_000_000_000 * id, note, price, due, id%2 == 0}
}

func main() {
	ctx := context.Background()
	conn := must(pgx.Connect(ctx, "postgres://ann@"+os.Args[1]+"/shop"))
	must(conn.Exec(ctx, "SELECT pg_advisory_lock($1)", -42))
	// The driver learns the types from the server, and then sends most parameters as binary.
	for id := 1; id <= 6; id++ {
		must(conn.Exec(ctx, insert, item(id)...))
		must(conn.Exec(ctx, "SELECT * FROM items WHERE id <= $1", id))
	}
	must(conn.Exec(ctx, "SELECT $1::interval, $2::interval, $3::interval", 90*time.Minute,
		pgtype.Interval{Months: 14, Days: -1, Microseconds: 5, Valid: true},
		pgtype.Interval{Months: -1, Days: 2, Valid: true}))
	must(conn.Exec(ctx, "SELECT $1::float4, $2::float4, $3::int[], $4::text[], $5::date", 1e6, 0.1,
		[]int{}, []string{"a,b", `\`}, time.Date(-43, 3, 15, 0, 0, 0, 0, time.UTC)))
	bounds := []pgtype.ArrayDimension{{Length: 2, LowerBound: 0}}
	must(conn.Exec(ctx, "SELECT $1::int[], $2::date, $3::timestamptz, $4::timestamp",
		pgtype.Array[int]{Elements: []int{1, 2}, Dims: bounds, Valid: true},
		pgtype.Date{InfinityModifier: pgtype.Infinity, Valid: true},
		pgtype.Timestamptz{InfinityModifier: pgtype.NegativeInfinity, Valid: true},
		time.Date(200000, 2, 29, 1, 2, 3, 0, time.UTC)))
	mustFail(conn.Exec(ctx, "SELECT missing FROM items WHERE id = $1", 1))

	// The second batch has a duplicate key, so the server skips its last statement.
	for _, ids := range [][]int{{7, 8, 9}, {10, 1, 11}} {
		batch := &pgx.Batch{}
		batch.Queue("SELECT id FROM items WHERE id > $1", 4)
		for _, id := range ids {
			batch.Queue(insert, item(id)...)
		}
		conn.SendBatch(ctx, batch).Close()
	}

	transaction := must(conn.Begin(ctx))
	must(transaction.Exec(ctx, "UPDATE items SET amount = amount + $1 WHERE is_open = $2", -1, true))
	savepoint := must(transaction.Begin(ctx))
	mustFail(savepoint.Exec(ctx, insert, item(1)...))
	must(0, savepoint.Rollback(ctx))
	must(0, transaction.Commit(ctx))
	must(conn.Exec(ctx, "SELECT pg_advisory_unlock($1)", -42))
	must(0, conn.Close(ctx))
}
