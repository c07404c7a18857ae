// A go-spiffe client for GoSpiffeTest. It calls the Workload API at SPIFFE_ENDPOINT_SOCKET, and
// prints a line for each SVID that it has verified against a bundle source.
package main

import (
	"context"
	"fmt"
	"log"

	"github.com/spiffe/go-spiffe/v2/svid/x509svid"
	"github.com/spiffe/go-spiffe/v2/workloadapi"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx := context.Background()
	bundles := must(workloadapi.NewBundleSource(ctx))
	svids := must(workloadapi.NewX509Source(ctx))
	for {
		svid := must(svids.GetX509SVID())
		id, _, err := x509svid.Verify(svid.Certificates, bundles)
		fmt.Println(must(id, err))
		<-svids.Updated()
	}
}
