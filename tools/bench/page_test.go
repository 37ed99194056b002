package main

import (
	"io"
	"strings"
	"testing"
)

func TestTarget(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		relation relation
		limit    float64
		rounds   []float64
		want     string
	}{
		{atLeast, 3, []float64{5, 1, 3, 2, 4}, "≥3 | 3 (2–4) | met"},
		{atLeast, 0.95, []float64{0.9497}, "≥0.95 | 0.9497 | **missed**"},
		{atMost, 1.5, ratios([]float64{10, 200}, []float64{10, 100}), "≤1.50 | 1.50 (1.25–1.75) | met"},
		{atMost, 1050, []float64{1234.4}, "≤1,050 | 1,234 | **missed**"},
		{atMost, 1, nil, "≤1 | NaN | **missed**"},
		{under, 64, []float64{12.34}, "<64 | 12.3 | met"},
		{under, 64, []float64{64}, "<64 | 64.0000 | **missed**"},
	} {
		p := newPage(io.Discard)
		p.target("x", test.relation, test.limit, test.rounds...)
		if p.Targets[0] != "| x | "+test.want+" |" || p.Missed != strings.Count(test.want, "missed") {
			t.Errorf("got %q and %d missed, want %q", p.Targets[0], p.Missed, test.want)
		}
	}
}

func TestRenderRequiresEveryFigure(t *testing.T) {
	t.Parallel()
	if _, err := newPage(io.Discard).render(); err == nil {
		t.Error("a page without figures was rendered")
	}
}

func TestChoose(t *testing.T) {
	t.Parallel()
	if chosen, err := choose("sweep,reads"); err != nil || len(chosen) != 2 || chosen[0].name != "reads" {
		t.Errorf("got %v, %v, want reads and sweep", chosen, err)
	}
	if all, err := choose(""); err != nil || len(all) != len(parts()) {
		t.Errorf("got %v, %v, want all parts", all, err)
	}
	if _, err := choose("speed"); err == nil {
		t.Error("an unknown part was accepted")
	}
}
