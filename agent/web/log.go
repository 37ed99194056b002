package web

import (
	"context"
	"log/slog"

	"github.com/hashicorp/go-hclog"
)

// slogger adapts an hclog.Logger for libraries that use log/slog.
func slogger(log hclog.Logger) *slog.Logger { return slog.New(slogToHclogHandler{log}) }

// slogToHclogHandler forwards slog records to hclog. It ignores groups, which no caller uses.
type slogToHclogHandler struct{ log hclog.Logger }

func (h slogToHclogHandler) Enabled(_ context.Context, level slog.Level) bool {
	return levelOf(level) >= h.log.GetLevel()
}

func (h slogToHclogHandler) Handle(_ context.Context, line slog.Record) error {
	var args []any
	line.Attrs(func(a slog.Attr) bool {
		args = append(args, a.Key, a.Value.Any())
		return true
	})
	h.log.Log(levelOf(line.Level), line.Message, args...)
	return nil
}

func (h slogToHclogHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	var args []any
	for _, a := range attrs {
		args = append(args, a.Key, a.Value.Any())
	}
	return slogToHclogHandler{h.log.With(args...)}
}

func (h slogToHclogHandler) WithGroup(string) slog.Handler { return h }

func levelOf(level slog.Level) hclog.Level {
	switch {
	case level < slog.LevelInfo:
		return hclog.Debug
	case level < slog.LevelWarn:
		return hclog.Info
	case level < slog.LevelError:
		return hclog.Warn
	}
	return hclog.Error
}
