// Scans the cluster from the elected agent. This is a reconstruction of the reported design.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

func say(event string) { fmt.Printf("{%q: \"scanner\"}\n", event) }

func newElector(elected chan<- context.Context) *leaderelection.LeaderElector {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		log.Fatal(err)
	}
	host, _ := os.Hostname()
	elector, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Lock: &resourcelock.LeaseLock{
			LeaseMeta: meta.ObjectMeta{Namespace: "default", Name: "scanner"},
			Client:    coordination.NewForConfigOrDie(config),
			LockConfig: resourcelock.ResourceLockConfig{
				Identity: fmt.Sprintf("%s_%d", host, time.Now().UnixNano()),
			},
		},
		ReleaseOnCancel: true,
		LeaseDuration:   15 * time.Second,
		RenewDeadline:   10 * time.Second,
		RetryPeriod:     2 * time.Second,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(term context.Context) { elected <- term },
			OnStoppedLeading: func() {},
		},
	})
	if err != nil {
		log.Fatal(err)
	}
	return elector
}

func scanWhileLeading(running, term context.Context) {
	say("holds")
	for {
		select {
		case <-running.Done():
			say("releases")
			return
		case <-term.Done():
			say("lost")
			return
		case <-time.After(5 * time.Second):
			log.Print("scanned the cluster")
		}
	}
}

func main() {
	running, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	election, stopElection := context.WithCancel(context.Background())
	elected := make(chan context.Context)
	elector := newElector(elected)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for election.Err() == nil {
			elector.Run(election)
		}
	}()
	for running.Err() == nil {
		select {
		case term := <-elected:
			scanWhileLeading(running, term)
		case <-running.Done():
		}
	}
	stopElection()
	if os.Getenv("VARIANT") == "right" {
		<-stopped
	}
}
