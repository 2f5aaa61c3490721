package main

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
)

var client = http.Client{Timeout: time.Second, Transport: &http.Transport{DisableKeepAlives: true}}

func send(method, body string) (string, error) {
	request, _ := http.NewRequest(method, "http://resource/key-version", strings.NewReader(body))
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode >= 300 {
		return "", fmt.Errorf("HTTP status %d", response.StatusCode)
	}
	text, err := io.ReadAll(response.Body)
	return strings.TrimSpace(string(text)), err
}

func readVersion() (int, error) {
	text, err := send("GET", "")
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(text)
}

func writeVersion(version int) error {
	_, err := send("PUT", strconv.Itoa(version))
	return err
}
