// Holds all tables of a database with libovsdb, and goes on to the next port whenever its connection ends.
//
// usage: follow DATABASE PORT...
//
// What it holds is in the file libovsdb-DATABASE.json of the working directory, by table, row and column.
package main

import (
	"bytes"
	"encoding/json"
	"log"
	"os"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/socketplane/libovsdb"
)

type replica struct {
	sync.Mutex
	database string
	tables   map[string]map[string]map[string]interface{}
}

func (r *replica) Locked([]interface{})               {}
func (r *replica) Stolen([]interface{})               {}
func (r *replica) Echo([]interface{})                 {}
func (r *replica) Disconnected(*libovsdb.OvsdbClient) {}

func (r *replica) Update(_ interface{}, updates libovsdb.TableUpdates) {
	r.Lock()
	defer r.Unlock()
	r.apply(updates)
}

func (r *replica) apply(updates libovsdb.TableUpdates) {
	for table, update := range updates.Updates {
		if r.tables[table] == nil {
			r.tables[table] = map[string]map[string]interface{}{}
		}
		for uuid, row := range update.Rows {
			if len(row.New.Fields) == 0 {
				delete(r.tables[table], uuid)
			} else {
				r.tables[table][uuid] = row.New.Fields
			}
		}
	}
	text, err := json.Marshal(r.tables)
	must(err)
	must(os.WriteFile("libovsdb.new", text, 0o644))
	must(os.Rename("libovsdb.new", "libovsdb-"+r.database+".json"))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Returns when the connection has ended.
func follow(database string, port int) error {
	client, err := libovsdb.Connect("127.0.0.1", port)
	if err != nil {
		return err
	}
	defer client.Disconnect()
	r := &replica{database: database, tables: map[string]map[string]map[string]interface{}{}}
	r.Lock()
	client.Register(r)
	initial, err := client.MonitorAll(database, "all")
	if err == nil {
		r.apply(*initial)
	}
	r.Unlock()
	for err == nil {
		time.Sleep(200 * time.Millisecond)
		_, err = client.GetSchema("_Server")
	}
	return err
}

// This version of the library logs a line and ends the program when a connection closes during its first request. The program begins anew instead.
type restarter struct{}

func (restarter) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("ListDbs failure")) {
		return 0, syscall.Exec(os.Args[0], os.Args, os.Environ())
	}
	return os.Stderr.Write(line)
}

func main() {
	log.SetOutput(restarter{})
	ports := os.Args[2:]
	for turn := 0; ; turn++ {
		port, err := strconv.Atoi(ports[turn%len(ports)])
		must(err)
		log.Print(follow(os.Args[1], port))
		time.Sleep(200 * time.Millisecond)
	}
}
