// Library: client-go's leader election
// Install: go k8s.io/client-go@v0.37.2
// Service: kubernetes
// Source:  https://github.com/kubernetes/client-go/tree/v0.37.2/tools/leaderelection
// Claims:  renewed lease
// Report:  client-go 0.37.2
// Outdated: 0.38 needs Go 1.27
package main

import (
	"context"
	"os"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

func main() {
	config := must(clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG")))
	// The timings have the proportions of kube-controller-manager's, which are 15 s, 10 s and 2 s.
	renewDeadline, retryPeriod := lease*10/15, lease*2/15
	config.Timeout = renewDeadline / 2 // as in resourcelock.NewFromKubeconfig
	client := must(coordination.NewForConfig(config))
	repeat(func() error {
		election, resign := context.WithCancel(context.Background())
		defer resign()
		result := make(chan error, 1)
		lead := func(leading context.Context) {
			defer resign()
			result <- changeUntilDone(leading)
		}
		leaderelection.RunOrDie(election, leaderelection.LeaderElectionConfig{
			Lock: &resourcelock.LeaseLock{
				LeaseMeta:  metav1.ObjectMeta{Namespace: "default", Name: "job"},
				Client:     client,
				LockConfig: resourcelock.ResourceLockConfig{Identity: must(os.Hostname())},
			},
			LeaseDuration:   lease,
			RenewDeadline:   renewDeadline,
			RetryPeriod:     retryPeriod,
			ReleaseOnCancel: true,
			Callbacks: leaderelection.LeaderCallbacks{
				OnStartedLeading: lead,
				OnStoppedLeading: func() {},
			},
		})
		return <-result
	})
}
