// Package proxies has a seeded search for a locked account. It runs the proxy or package client, the engine and the simulator in fake time.
package proxies
