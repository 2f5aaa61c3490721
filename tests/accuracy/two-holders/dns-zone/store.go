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
	request, _ := http.NewRequest(method, "http://resource/zone-serial", strings.NewReader(body))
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

func readSerial() (int, error) {
	text, err := send("GET", "")
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(text)
}

func writeSerial(serial int) error {
	_, err := send("PUT", strconv.Itoa(serial))
	return err
}
