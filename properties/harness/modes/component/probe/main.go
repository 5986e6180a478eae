// A small scheduler for tests. It binds each pod to worker-1, or with the argument "careful" to the node that it selects.
// A second argument is a path that it must list first.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"time"
)

type event struct {
	Type   string
	Object struct {
		Metadata struct{ Name, Namespace string }
		Spec     struct{ NodeSelector map[string]string }
	}
}

var client *http.Client

func setting(key string) string {
	kubeconfig, _ := os.ReadFile(os.Getenv("KUBECONFIG"))
	return string(regexp.MustCompile(key + ": (.*)").FindSubmatch(kubeconfig)[1])
}

func send(method, path, body string) *http.Response {
	request, _ := http.NewRequest(method, setting("server")+path, strings.NewReader(body))
	request.Header.Set("Authorization", "Bearer "+setting("token"))
	request.Header.Set("Content-Type", "application/json")
	response, err := client.Do(request)
	if err != nil {
		panic(err)
	}
	return response
}

// schedule returns when the watch ends or a binding fails.
func schedule(isCareful bool) {
	watch := send("GET", "/api/v1/pods?watch=true&fieldSelector=spec.nodeName%3D", "").Body
	defer watch.Close()
	for events := json.NewDecoder(watch); ; {
		var next event
		if events.Decode(&next) != nil {
			return
		}
		if next.Type != "ADDED" {
			continue
		}
		pod := next.Object.Metadata
		node := next.Object.Spec.NodeSelector["kubernetes.io/hostname"]
		if node == "" || !isCareful {
			node = "worker-1"
		}
		path := fmt.Sprintf("/api/v1/namespaces/%s/pods/%s/binding", pod.Namespace, pod.Name)
		response := send("POST", path, fmt.Sprintf(`{"metadata": {"name": %q}, "target": {"name": %q}}`, pod.Name, node))
		response.Body.Close()
		if response.StatusCode >= 500 {
			return
		}
	}
}

// awaitList returns once it can list the path. Like a program with several informers, it has an open watch meanwhile.
func awaitList(path string) {
	send("GET", "/api/v1/namespaces?watch=true", "")
	for send("GET", path+"?resourceVersion=0", "").StatusCode != http.StatusOK {
		time.Sleep(time.Second)
	}
}

func main() {
	authority, _ := base64.StdEncoding.DecodeString(setting("certificate-authority-data"))
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(authority)
	client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: authorities}}}
	if len(os.Args) > 2 {
		awaitList(os.Args[2])
	}
	for {
		schedule(len(os.Args) > 1 && os.Args[1] == "careful")
		time.Sleep(time.Second)
	}
}
