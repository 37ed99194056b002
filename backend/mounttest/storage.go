package mounttest

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/vault/sdk/logical"
)

// ErrStorage is the error of an injected storage failure.
var ErrStorage = errors.New("the storage does not answer")

// OpKind is a method of logical.Storage.
type OpKind string

// The kinds of storage operation.
const (
	Get    OpKind = "get"
	List   OpKind = "list"
	Put    OpKind = "put"
	Delete OpKind = "delete"
)

// Op is a storage operation that a Hook has intercepted.
type Op struct {
	Ctx   context.Context // a hook may replace it before Do
	Kind  OpKind
	Key   string                // the prefix, for List
	Entry *logical.StorageEntry // what Put writes, or, after Do, what Get has read

	inner logical.Storage
	keys  []string
}

// Do applies the operation to the wrapped storage.
func (op *Op) Do() (err error) {
	switch op.Kind {
	case Get:
		op.Entry, err = op.inner.Get(op.Ctx, op.Key)
	case List:
		op.keys, err = op.inner.List(op.Ctx, op.Key)
	case Put:
		err = op.inner.Put(op.Ctx, op.Entry)
	case Delete:
		err = op.inner.Delete(op.Ctx, op.Key)
	}
	return err
}

// IsWrite reports whether the operation is a Put or a Delete.
func (op *Op) IsWrite() bool { return op.Kind == Put || op.Kind == Delete }

// Is reports whether the operation has the given kind, and a key with the given prefix.
func (op *Op) Is(kind OpKind, prefix string) bool {
	return op.Kind == kind && strings.HasPrefix(op.Key, prefix)
}

// Hook runs in place of a storage operation, in the caller's goroutine, and returns the error that the caller gets. The operation takes
// effect only if the hook calls op.Do, so a hook can observe, delay or fail it, before or after it takes effect.
type Hook func(op *Op) error

// Storage is a logical.Storage that passes every operation to a Hook.
type Storage struct {
	Inner logical.Storage // the wrapped storage; using it directly bypasses the hook
	hook  atomic.Pointer[Hook]
}

// NewStorage wraps inner, or an empty in-memory storage if inner is nil. The hook may be nil.
func NewStorage(inner logical.Storage, hook Hook) *Storage {
	if inner == nil {
		inner = &logical.InmemStorage{}
	}
	s := &Storage{Inner: inner}
	s.SetHook(hook)
	return s
}

// SetHook replaces the hook; nil lets all operations through. It may be called at any time, also from a hook.
func (s *Storage) SetHook(hook Hook) { s.hook.Store(&hook) }

func (s *Storage) run(op *Op) error {
	op.inner = s.Inner
	if hook := *s.hook.Load(); hook != nil {
		return hook(op)
	}
	return op.Do()
}

// Get implements logical.Storage.
func (s *Storage) Get(ctx context.Context, key string) (*logical.StorageEntry, error) {
	op := &Op{Ctx: ctx, Kind: Get, Key: key}
	if err := s.run(op); err != nil {
		return nil, err
	}
	return op.Entry, nil
}

// List implements logical.Storage.
func (s *Storage) List(ctx context.Context, prefix string) ([]string, error) {
	op := &Op{Ctx: ctx, Kind: List, Key: prefix}
	if err := s.run(op); err != nil {
		return nil, err
	}
	return op.keys, nil
}

// Put implements logical.Storage.
func (s *Storage) Put(ctx context.Context, entry *logical.StorageEntry) error {
	return s.run(&Op{Ctx: ctx, Kind: Put, Key: entry.Key, Entry: entry})
}

// Delete implements logical.Storage.
func (s *Storage) Delete(ctx context.Context, key string) error {
	return s.run(&Op{Ctx: ctx, Kind: Delete, Key: key})
}

// WrapStorage puts a Storage with the given hook around the mount's storage, and restarts the engine on it.
func (m *Mount) WrapStorage(hook Hook) *Storage {
	m.T.Helper()
	s := NewStorage(m.Storage, hook)
	m.Storage = s
	m.Restart()
	return s
}

// On returns a hook that passes operations of one kind on keys with a prefix to hook, and lets all others through.
func On(kind OpKind, prefix string, hook Hook) Hook {
	return func(op *Op) error {
		if op.Is(kind, prefix) {
			return hook(op)
		}
		return op.Do()
	}
}

// Fail is a Hook that fails an operation without applying it.
func Fail(*Op) error { return ErrStorage }

// ApplyAndFail is a Hook that applies an operation and then fails it, as Vault does when its storage answers too late.
func ApplyAndFail(op *Op) error {
	if err := op.Do(); err != nil {
		return err
	}
	return ErrStorage
}

// FailPuts returns a hook that fails every Put of a key with the prefix, without applying it.
func FailPuts(prefix string) Hook { return On(Put, prefix, Fail) }

// FailNth fails the N-th write, counted from 1. Pass its Hook method to a Storage.
type FailNth struct {
	N       int
	Reads   bool // reads are counted and fail too; otherwise they always succeed
	Applied bool // the N-th operation takes effect before it fails
	Forever bool // all later operations that are counted fail too

	count atomic.Int64
}

// Hook counts an operation, and fails or applies it.
func (f *FailNth) Hook(op *Op) error {
	if !f.Reads && !op.IsWrite() {
		return op.Do()
	}
	n := int(f.count.Add(1))
	switch {
	case n == f.N && f.Applied:
		return ApplyAndFail(op)
	case n == f.N, n > f.N && f.Forever:
		return ErrStorage
	}
	return op.Do()
}

// Reached reports whether the N-th operation has happened.
func (f *FailNth) Reached() bool { return int(f.count.Load()) >= f.N }
