package store_test

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/hashicorp/vault/sdk/logical"

	"vault-plugin-secrets-oracle-financials/backend/mounttest"
	"vault-plugin-secrets-oracle-financials/rotation/sweep"
)

// memoryScan searches for texts in all of the engine's own values that can be reached from one value. It skips types of other modules,
// which include the test's storage. It also skips the sweeper, which holds only names and times and is always running, because the
// scan takes no lock.
type memoryScan struct {
	seen  map[visit]bool
	found map[string]bool
	texts []string
}

const engineModule = "vault-plugin-secrets-oracle-financials/"

type visit struct {
	kind    reflect.Type
	address uintptr
}

// findInMemory returns the texts that a backend holds in memory.
func findInMemory(b logical.Backend, texts ...string) map[string]bool {
	m := memoryScan{map[visit]bool{}, map[string]bool{}, texts}
	m.walk(reflect.ValueOf(b))
	return m.found
}

func (m *memoryScan) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		for _, text := range m.texts {
			if strings.Contains(v.String(), text) {
				m.found[text] = true
			}
		}

	case reflect.Pointer, reflect.Map:
		place := visit{v.Type(), v.Pointer()}
		if v.IsNil() || m.seen[place] {
			return
		}
		m.seen[place] = true
		m.walkElements(v)

	case reflect.Interface:
		if !v.IsNil() {
			m.walk(v.Elem())
		}
	default:
		m.walkElements(v)
	}
}

// walkElements walks the elements of a container.
func (m *memoryScan) walkElements(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		m.walk(v.Elem())

	case reflect.Map:
		for each := v.MapRange(); each.Next(); {
			m.walk(each.Key())
			m.walk(each.Value())
		}

	case reflect.Struct:
		if !strings.HasPrefix(v.Type().PkgPath(), engineModule) || v.Type() == reflect.TypeFor[sweep.Sweeper]() {
			return
		}
		for i := range v.NumField() {
			m.walk(v.Field(i))
		}

	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 && v.Kind() == reflect.Slice {
			for _, text := range m.texts {
				if bytes.Contains(v.Bytes(), []byte(text)) {
					m.found[text] = true
				}
			}
			return
		}
		for i := range v.Len() {
			m.walk(v.Index(i))
		}

	default: // a number, or a value that reflection cannot inspect
	}
}

// Of the stored passwords, memory holds only the one that is served, only after it was read, and only on the active node.
func TestOnlyServedPasswordIsCached(t *testing.T) {
	t.Parallel()
	m, _, _ := newActiveMount(t)
	const second = "Another-Horse-1"
	mounttest.Must(t, m.Sim.Pod().SetPassword(mounttest.User, second))
	m.Write(map[string]any{"password": second}) // the first is kept in storage, as the previous one
	if found := findInMemory(m.Backend, mounttest.Password, second, "gl"); found[mounttest.Password] || found[second] || !found["gl"] {
		t.Errorf("before a read, memory holds %v", found)
	}

	m.Read("creds/gl")
	m.Read("status/gl")
	if found := findInMemory(m.Backend, mounttest.Password, second); found[mounttest.Password] || !found[second] {
		t.Errorf("after a read, memory holds %v", found)
	}
	m.Backend.Cleanup(t.Context())
	if found := findInMemory(m.Backend, mounttest.Password, second); len(found) > 0 {
		t.Errorf("after the mount was taken down, memory holds %v", found)
	}
}
