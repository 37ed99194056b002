package main

import (
	"io"
	"testing"
)

func TestRowShowsMedianAndQuartiles(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		rounds []float64
		want   string
	}{
		{[]float64{5, 1, 3, 2, 4}, "3 (2–4)"},
		{ratios([]float64{10, 200}, []float64{10, 100}), "1.50 (1.25–1.75)"},
		{[]float64{0.9497}, "0.95"},
		{[]float64{12.34}, "12.3"},
		{[]float64{1234.4}, "1,234"},
		{nil, "NaN"},
	} {
		p := newPage(io.Discard)
		p.row("reads", "first", 1)
		p.row("proxy", "other", 2)
		p.row("reads", "second", test.rounds...)
		want := tableHeader + "\n| first | 1 |\n| second | " + test.want + " |"
		if got := p.Tables["reads"]; got != want {
			t.Errorf("got %q, want %q", got, want)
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
