package proxy

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"vault-plugin-secrets-oracle-financials/client"
)

const (
	// connectorAge is for how long what connector/ shows is not read again.
	connectorAge = 10 * time.Second
	// doubtedAge is the least time between two readings where programs send something else: they may have read what connector/
	// shows by now, and wait for the next one.
	doubtedAge = time.Second
)

// connectorLimit bounds one reading: programs wait for it.
const connectorLimit = 5 * time.Second

// connector is what connector/ shows, as it was last read. While Vault is away it stays good.
type connector struct {
	vault client.Vault
	path  string

	mu    sync.Mutex
	known Login
	asked time.Time
	away  bool // Vault, when it was asked last
}

func (c *connector) login(ctx context.Context, doubted bool) (Login, error) {
	began := time.Now()
	if doubted {
		c.pause(ctx)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	known := time.Since(c.asked) < connectorAge
	if doubted && !c.away {
		known = c.asked.After(began)
	}
	if known {
		return c.known, nil
	}
	now := time.Now()
	ctx, cancel := context.WithTimeout(ctx, connectorLimit)
	defer cancel()
	answer, err := c.vault.ReadWithContext(ctx, c.path)
	c.away = err != nil
	switch {
	case err != nil && c.known.known():
		c.asked = now
		return c.known, nil
	case err != nil:
		return Login{}, fmt.Errorf("read %s: %w", c.path, err)
	case answer == nil:
		return Login{}, fmt.Errorf("read %s: it does not exist: check the integration's name", c.path)
	}
	name, _ := answer.Data["oracle-financials-username"].(string)
	password, _ := answer.Data["oracle-financials-password"].(string)
	if name == "" || password == "" {
		return Login{}, errors.New("connector/ has no user name or no password: set proxy_url for the integration")
	}
	c.known, c.asked = Login{Username: name, Password: client.NewPassword(password)}, now
	return c.known, nil
}

// pause waits until another reading may be made; nobody else waits for that.
func (c *connector) pause(ctx context.Context) {
	c.mu.Lock()
	wait := doubtedAge - time.Since(c.asked)
	if c.away {
		wait = 0
	}
	c.mu.Unlock()
	select {
	case <-time.After(wait):
	case <-ctx.Done():
	}
}
