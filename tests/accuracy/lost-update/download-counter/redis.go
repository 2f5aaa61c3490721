package main

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"
)

// redis sends one command whose reply is a number. A missing value counts as 0.
func redis(words ...string) (int, error) {
	conn, err := net.DialTimeout("tcp", "redis:6379", time.Second)
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Second))
	command := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		command += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	if _, err := conn.Write([]byte(command)); err != nil {
		return 0, err
	}
	reader := bufio.NewReader(conn)
	line, err := reader.ReadString('\n')
	switch {
	case err != nil || line == "$-1\r\n":
		return 0, err
	case line[0] == '-':
		return 0, errors.New(strings.TrimSpace(line))
	case line[0] == '$':
		if line, err = reader.ReadString('\n'); err != nil {
			return 0, err
		}
	}
	return strconv.Atoi(strings.Trim(line, ":\r\n"))
}
