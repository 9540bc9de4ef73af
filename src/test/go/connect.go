// Exits with 0 if the current libovsdb connects to a southbound database over TLS.
//
// usage: connect REMOTE KEY CERTIFICATE
package main

import (
	"context"
	"crypto/tls"
	"log"
	"os"

	"github.com/ovn-kubernetes/libovsdb/client"
	"github.com/ovn-kubernetes/libovsdb/model"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	identity, err := tls.LoadX509KeyPair(os.Args[3], os.Args[2])
	must(err)
	tables, err := model.NewClientDBModel("OVN_Southbound", map[string]model.Model{})
	must(err)
	// The test is about the server's verdict, and the server's certificate names no host.
	settings := &tls.Config{Certificates: []tls.Certificate{identity}, InsecureSkipVerify: true}
	southbound, err := client.NewOVSDBClient(tables, client.WithEndpoint(os.Args[1]), client.WithTLSConfig(settings))
	must(err)
	must(southbound.Connect(context.Background()))
}
