// Keeps a replica of the table Entry of the database Ledger with the current libovsdb, in leader-only mode, and writes to it.
//
// usage: leader REMOTE...
//
// Inserts the serial N when the file write-N appears in the working directory, for N from 1. Prints "has [1 2 3] from REMOTE"
// whenever the replica or its server changes.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"slices"
	"time"

	"github.com/cenkalti/backoff/v4"
	"github.com/ovn-kubernetes/libovsdb/client"
	"github.com/ovn-kubernetes/libovsdb/model"
	"github.com/ovn-kubernetes/libovsdb/ovsdb"
)

const (
	requestLimit = 30 * time.Second
	pause        = 50 * time.Millisecond
)

type entry struct {
	UUID   string `ovsdb:"_uuid"`
	Writer int    `ovsdb:"writer"`
	Text   string `ovsdb:"text"`
	Serial int    `ovsdb:"serial"`
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Any error ends the program: the library has to find the active server without help.
func insert(ledger client.Client, serial int) {
	limited, cancel := context.WithTimeout(context.Background(), requestLimit)
	defer cancel()
	operations, err := ledger.Create(&entry{Serial: serial})
	must(err)
	results, err := ledger.Transact(limited, operations...)
	must(err)
	_, err = ovsdb.CheckOperationResults(results, operations)
	must(err)
}

func report(ledger client.Client) {
	for last := ""; ; time.Sleep(pause) {
		serials := []int{}
		for _, row := range ledger.Cache().Table("Entry").Rows() {
			serials = append(serials, row.(*entry).Serial)
		}
		slices.Sort(serials)
		if line := fmt.Sprint("has ", serials, " from ", ledger.CurrentEndpoint()); line != last {
			fmt.Println(line)
			last = line
		}
	}
}

func main() {
	tables, err := model.NewClientDBModel("Ledger", map[string]model.Model{"Entry": &entry{}})
	must(err)
	options := []client.Option{client.WithLeaderOnly(true), client.WithReconnect(requestLimit, backoff.NewConstantBackOff(pause))}
	for _, remote := range os.Args[1:] {
		options = append(options, client.WithEndpoint(remote))
	}
	ledger, err := client.NewOVSDBClient(tables, options...)
	must(err)
	must(ledger.Connect(context.Background()))
	_, err = ledger.Monitor(context.Background(), ledger.NewMonitor(client.WithTable(&entry{})))
	must(err)
	go report(ledger)
	for serial := 1; ; time.Sleep(pause) {
		if _, err := os.Stat(fmt.Sprint("write-", serial)); err == nil {
			insert(ledger, serial)
			serial++
		}
	}
}
