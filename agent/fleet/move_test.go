package fleet

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/pem"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestMoveChecksTheNamedTarget(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	raw := server.Certificate().Raw
	sum := sha256.Sum256(raw)

	move := PodMove{To: "https://new.example", CACert: new(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: raw})))}
	_, shown, _ := strings.Cut(move.TargetText(), "CA ")
	for _, test := range []struct {
		targetChanged, caChanged bool
		to, fingerprint          string
		ok                       bool
	}{
		{false, false, "", "", true},
		{false, false, "old.example", "", false},
		{false, false, "new.example:8443", "", false},
		{false, false, "new.example", "AB:CD", false},
		{true, false, "", shown, false},
		{true, false, "https://NEW.example/", "", true},
		{true, true, "new.example", "", false},
		{true, true, "new.example", shown, true},
		{true, true, "new.example", hex.EncodeToString(sum[:]), true},
	} {
		move.TargetRecentlyChanged, move.TargetCARecentlyChanged = test.targetChanged, test.caChanged
		if err := move.CheckTarget(test.to, strings.Fields(test.fingerprint)); (err == nil) != test.ok {
			t.Errorf("%+v: %v", test, err)
		}
	}
}
