package main

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"
)

// redis sends one command whose reply is a status or a number. A nil reply is the empty string.
func redis(words ...string) (string, error) {
	conn, err := net.DialTimeout("tcp", "redis:6379", time.Second)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Second))
	command := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		command += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	if _, err := conn.Write([]byte(command)); err != nil {
		return "", err
	}
	reader := bufio.NewReader(conn)
	line, err := reader.ReadString('\n')
	switch {
	case err != nil || line == "$-1\r\n":
		return "", err
	case line[0] == '-':
		return "", errors.New(strings.TrimSpace(line))
	}
	return strings.TrimSpace(line[1:]), nil
}
