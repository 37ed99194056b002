package main

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"vault-plugin-secrets-oracle-financials/internal/ports"
)

// A program is a server that can be started several times.
type program struct {
	name    string
	command func(ctx context.Context, address string) (*exec.Cmd, error)
}

// A process is a running program.
type process struct {
	cmd *exec.Cmd
	url string
}

// start starts the program on a free port and waits until it listens.
func (p program) start(ctx context.Context) (*process, error) {
	port, err := ports.Reserve()
	if err != nil {
		return nil, err
	}
	defer port.Close()

	cmd, err := p.command(ctx, port.Address())
	if err != nil {
		return nil, err
	}

	if cmd.Stderr == nil {
		cmd.Stderr = os.Stderr
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", p.name, err)
	}

	running := &process{cmd: cmd, url: "http://" + port.Address()}
	if err := poll(ctx, 50*time.Millisecond, func() error {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", port.Address())
		if err != nil {
			return err
		}
		return conn.Close()
	}); err != nil {
		running.stop()
		return nil, fmt.Errorf("start %s: %w", p.name, err)
	}

	return running, nil
}

func (p *process) stop() {
	_ = p.cmd.Process.Kill()
	_ = p.cmd.Wait()
}

// peakResident returns the largest resident size that a process has had, in MiB.
func peakResident(pid int) (float64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, fmt.Errorf("read the peak memory: %w", err)
	}
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kibibytes float64
	if _, err := fmt.Sscan(rest, &kibibytes); err != nil {
		return 0, fmt.Errorf("parse the peak memory: %w", err)
	}
	return kibibytes / 1024, nil
}

// usage holds the durations and the peak memory of the runs of a command.
type usage struct {
	seconds []float64
	peak    float64 // MiB
}

// run runs cmd and adds its usage. It polls the peak, because the one that wait4 reports includes the parent's memory.
func (u *usage) run(cmd *exec.Cmd) error {
	var output bytes.Buffer
	cmd.Stdout = &output
	cmd.Stderr = &output
	began := time.Now()

	if err := cmd.Start(); err != nil {
		return err
	}

	for {
		<-time.After(2 * time.Millisecond)
		peak, err := peakResident(cmd.Process.Pid)
		if err != nil {
			break // the process has exited
		}
		u.peak = max(u.peak, peak)
	}

	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("run %s: %w: %s", cmd, err, &output)
	}

	u.seconds = append(u.seconds, time.Since(began).Seconds())
	return nil
}

// startCPUTimer returns a function that reports the processor seconds that the processes have used since, or NaN if one has exited.
func startCPUTimer(pids ...int) func() float64 {
	total := func() (seconds float64) {
		for _, pid := range pids {
			stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
			if err != nil {
				return math.NaN()
			}
			_, rest, _ := strings.Cut(string(stat), ") ")
			for _, field := range strings.Fields(rest)[11:13] { // utime and stime, in hundredths of a second
				ticks, _ := strconv.ParseFloat(field, 64)
				seconds += ticks / 100
			}
		}

		return seconds
	}

	start := total()
	return func() float64 { return total() - start }
}
