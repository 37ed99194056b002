package proxy

import (
	"container/list"
	"context"
	"crypto/sha256"
	"errors"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"

	"vault-plugin-secrets-oracle-financials/agent/proxy/message"
	"vault-plugin-secrets-oracle-financials/client"
	"vault-plugin-secrets-oracle-financials/internal/secret"
)

const (
	// maxSessions is how many sessions a proxy remembers. The proxy does not expire sessions by age, because only Oracle knows their lifetime.
	maxSessions = 10_000
	// maxSessionIDs is how many IDs one session can have, in the answer's body and in cookies.
	maxSessionIDs = 4
)

// findSession returns the known session to which the request belongs, or nil. If a SOAP message has session IDs, they must all name the
// same known session. Otherwise findSession looks at the cookies.
func (x *exchange) findSession() *applicationSession {
	component := x.normalizedPath.PodComponent()
	sessions := &x.proxy.sessions
	if component == "" {
		return nil
	}

	if soap := x.body.soap; soap != nil && len(soap.Sessions) > 0 {
		first := sessions.find(component, soap.Sessions[0])
		if slices.ContainsFunc(soap.Sessions, func(id secret.Value) bool { return sessions.find(component, id) != first }) {
			return nil
		}
		return first
	}

	for _, id := range message.SessionCookies(x.request.Cookies()) {
		if s := sessions.find(component, id); s != nil {
			return s
		}
	}
	return nil
}

// admitIfInSession reports whether the request belongs to a session that is still allowed. Such a request is forwarded without the
// integration's credential, so Oracle alone decides what the session may do.
func (x *exchange) admitIfInSession(ctx context.Context) (bool, error) {
	p := x.proxy
	s := x.findSession()
	if s == nil || (x.body.soap != nil && x.body.soap.BodyLogin) {
		return false, nil
	}

	login := p.loginCache.getOrRefresh(ctx)
	if login.vaultReadErr != nil {
		return false, login.vaultReadErr
	}

	serverURL := s.serverURL
	switch credential, err := p.client.Credential(ctx); {
	case err == nil:
		serverURL = credential.ServerURL
	case !errors.Is(err, client.ErrRefused): // a refused password does not matter, because a session does not send it
		return false, err
	}

	// A session ends when its user's password, the proxy's password or the pod's address changes.
	userChanged := s.caller.passwordHash != "" && p.users.Hash(s.caller.user) != s.caller.passwordHash
	if userChanged || s.caller.loginGeneration != login.generation || s.serverURL != serverURL {
		p.sessions.end(s)
		return false, nil
	}

	if !x.queueTicket.leaveQueue() { // a report may take longer than a request may wait in the queue
		return false, x.proxy.queue.waitTimeoutError()
	}

	p.sessions.use(s)
	x.omitsCredential = true
	x.podURLIfNoCredential = serverURL
	return true, x.stripConnectorPassword(login)
}

// trackSession records the session that Oracle's response opens or closes.
func (x *exchange) trackSession(response *http.Response) {
	component := x.normalizedPath.PodComponent()
	soap := x.body.soap
	if x.proxy.loginCache == nil || component == "" || response.StatusCode >= http.StatusBadRequest {
		return
	}

	var ids []secret.Value
	switch {
	case soap != nil && soap.EndsSession:
		if s := x.findSession(); s != nil {
			x.proxy.sessions.end(s)
		}
		return
	case x.omitsCredential: // only a request with the credential can open a session
		return
	case soap != nil && soap.OpensSession:
		id, found := message.OpenedSession(response.Header.Get("Content-Type"), peekText(response))
		if !found {
			return
		}
		ids = append(ids, id)
	case component != message.ContentServer: // only the content server opens a session with any request that logs in
		return
	}

	ids = append(ids, message.SessionCookies(response.Cookies())...)
	if len(ids) == 0 {
		return
	}

	host, _, _ := net.SplitHostPort(x.request.RemoteAddr)
	x.proxy.sessions.add(&applicationSession{
		caller:        x.caller,
		serverURL:     response.Request.URL.Scheme + "://" + response.Request.URL.Host,
		evictionGroup: sessionEvictionGroup{clientIP: host, user: x.caller.user, podComponent: component},
	}, ids[:min(len(ids), maxSessionIDs)])
}

// warnOfSecureCookie logs once that a program on plain HTTP got a cookie which it will send back only over HTTPS.
func (x *exchange) warnOfSecureCookie(response *http.Response) {
	p := x.proxy
	if len(response.Header["Set-Cookie"]) == 0 || p.warnedOfCookie.Load() || strings.HasPrefix(x.publicURL(), "https:") {
		return
	}
	for _, cookie := range response.Cookies() {
		if cookie.Secure && p.warnedOfCookie.CompareAndSwap(false, true) {
			p.log.Warn("oracle set a Secure cookie, which applications do not send back over plain HTTP: "+
				"if an application loses its session, serve HTTPS as docs/proxy.md#https shows", "cookie", cookie.Name)
		}
	}
}

// An applicationSession is a session that a program opened through this proxy.
type applicationSession struct {
	caller    authenticatedCaller
	serverURL string
	keys      []sessionKey

	evictionGroup sessionEvictionGroup
	place         *list.Element // in the list of the group; nil once the session has ended
}

// A sessionKey is the hash of a pod component's name and a session ID. The ID itself is not kept.
type sessionKey [sha256.Size]byte

func keyOf(component message.PodComponent, id secret.Value) sessionKey {
	return sha256.Sum256([]byte(string(component) + "\x00" + id.Reveal()))
}

// A sessionEvictionGroup is the key by which sessions are grouped for eviction: a full table evicts from its largest group. The proxy cannot tell
// programs on one machine apart, so sessions that were resumed are grouped separately from those that were only opened. A program that logs
// in endlessly then displaces only unused sessions.
type sessionEvictionGroup struct {
	clientIP, user string
	podComponent   message.PodComponent
	wasResumed     bool
}

// A sessionTable holds at most maxSessions sessions. Its zero value is empty.
type sessionTable struct {
	mu     sync.Mutex
	count  int
	byKey  map[sessionKey]*applicationSession
	groups map[sessionEvictionGroup]*list.List // each list starts with its least recently used session
}

func (t *sessionTable) find(component message.PodComponent, id secret.Value) *applicationSession {
	key := keyOf(component, id)
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.byKey[key]
}

// add records a session under each of its IDs.
func (t *sessionTable) add(s *applicationSession, ids []secret.Value) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.byKey == nil {
		t.byKey = map[sessionKey]*applicationSession{}
		t.groups = map[sessionEvictionGroup]*list.List{}
	}

	// If the table is full, evict the least recently used session of the largest group.
	if t.count >= maxSessions {
		largest := list.New()
		for _, group := range t.groups {
			if group.Len() > largest.Len() {
				largest = group
			}
		}
		t.remove(largest.Front().Value.(*applicationSession))
	}

	for _, id := range ids {
		key := keyOf(s.evictionGroup.podComponent, id)
		s.keys = append(s.keys, key)
		t.byKey[key] = s
	}
	t.addToEvictionGroup(s)
}

// use marks s as the most recently used session.
func (t *sessionTable) use(s *applicationSession) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s.place != nil {
		t.removeFromEvictionGroup(s)
		s.evictionGroup.wasResumed = true
		t.addToEvictionGroup(s)
	}
}

func (t *sessionTable) end(s *applicationSession) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s.place != nil {
		t.remove(s)
	}
}

func (t *sessionTable) clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, group := range t.groups {
		for group.Len() > 0 {
			t.remove(group.Front().Value.(*applicationSession))
		}
	}
}

// remove deletes s and its keys, except keys that a newer session has taken over. The caller must hold t.mu, as must callers of
// addToEvictionGroup and removeFromEvictionGroup.
func (t *sessionTable) remove(s *applicationSession) {
	t.removeFromEvictionGroup(s)
	for _, key := range s.keys {
		if t.byKey[key] == s {
			delete(t.byKey, key)
		}
	}
}

func (t *sessionTable) addToEvictionGroup(s *applicationSession) {
	if t.groups[s.evictionGroup] == nil {
		t.groups[s.evictionGroup] = list.New()
	}
	s.place = t.groups[s.evictionGroup].PushBack(s)
	t.count++
}

func (t *sessionTable) removeFromEvictionGroup(s *applicationSession) {
	group := t.groups[s.evictionGroup]
	group.Remove(s.place)
	if group.Len() == 0 {
		delete(t.groups, s.evictionGroup)
	}
	s.place = nil
	t.count--
}
