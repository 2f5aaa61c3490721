// Runs a controller on the elected replica.
package main

import (
	"fmt"
	"log"
	"os"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	core "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/client-go/tools/record"
)

func main() {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		log.Fatal(err)
	}
	host, _ := os.Hostname()
	leaderelection.RunOrDie(leaderelection.LeaderElectionConfig{
		Lock: &resourcelock.ConfigMapLock{
			ConfigMapMeta: meta.ObjectMeta{Namespace: "default", Name: "controller"},
			Client:        core.NewForConfigOrDie(config),
			LockConfig: resourcelock.ResourceLockConfig{
				Identity:      fmt.Sprintf("%s_%d", host, time.Now().UnixNano()),
				EventRecorder: &record.FakeRecorder{},
			},
		},
		LeaseDuration: 15 * time.Second,
		RenewDeadline: 10 * time.Second,
		RetryPeriod:   2 * time.Second,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(stop <-chan struct{}) {
				fmt.Println(`{"holds": "controller"}`)
				<-stop
			},
			OnStoppedLeading: func() {
				fmt.Println(`{"lost": "controller"}`)
				log.Fatal("leader election lost")
			},
		},
	})
}
