// Prints what pgx gets. Arguments: a file of statements, the URL.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

var ctx = context.Background()

func must[Value any](value Value, err error) Value {
	if err != nil {
		panic(err)
	}
	return value
}

func outcome(err error) any {
	if refusal, isRefusal := errors.AsType[*pgconn.PgError](err); isRefusal {
		return "error " + refusal.Code
	}
	return err
}

func show(db *pgx.Conn, text string, values ...any) (names []string, all [][]any) {
	rows, _ := db.Query(ctx, text, values...)
	var types []uint32
	for _, field := range rows.FieldDescriptions() {
		names, types = append(names, field.Name), append(types, field.DataTypeOID)
	}
	all, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) ([]any, error) { return row.Values() })
	if err != nil {
		fmt.Println(text, outcome(err))
	} else {
		fmt.Println(text, rows.CommandTag(), names, types, all)
	}
	return names, all
}

func main() {
	db := must(pgx.Connect(ctx, os.Args[2]))
	defer db.Close(ctx)
	fmt.Println("ping", db.Ping(ctx))
	for text := range strings.Lines(string(must(os.ReadFile(os.Args[1])))) {
		show(db, strings.TrimSpace(text))
	}
	names, samples := show(db, "SELECT * FROM samples WHERE id = ANY($1) ORDER BY id LIMIT $2", []int{1, 2}, 5)
	for _, row := range samples {
		for at, name := range names {
			show(db, "SELECT id FROM samples WHERE "+name+" = $1", row[at])
		}
	}
	// The second batch fails as a whole.
	for _, ids := range [][]int{{1, 2}, {3, 1, 4}} {
		batch := &pgx.Batch{}
		for _, id := range ids {
			batch.Queue("INSERT INTO notes VALUES ($1, $2)", id, "batch")
		}
		fmt.Println("batch", outcome(db.SendBatch(ctx, batch).Close()))
	}
	transaction := must(db.Begin(ctx))
	fmt.Println(must(transaction.Exec(ctx, "DELETE FROM notes WHERE id = $1", 1)), transaction.Rollback(ctx))
	show(db, "SELECT * FROM notes ORDER BY id")
}
