package metrics

import (
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// A gaugeSample is one series of a scrape. Unlike the result of prometheus.NewConstMetric, it shares its label pairs and its value with other
// series. The registry holds all series of a scrape at once, and copies of those parts would take most of their memory.
type gaugeSample struct {
	desc   *prometheus.Desc
	labels []*dto.LabelPair
	value  *dto.Gauge
}

// Desc implements prometheus.Metric.
func (g gaugeSample) Desc() *prometheus.Desc { return g.desc }

// Write implements prometheus.Metric.
func (g gaugeSample) Write(out *dto.Metric) error {
	out.Label = g.labels
	out.Gauge = g.value
	return nil
}

// labelPairs holds the label pairs of one scrape, by name and value.
type labelPairs map[[2]string]*dto.LabelPair

// of returns the pairs of the names and values, sorted by name. It creates those that it does not hold yet.
func (p labelPairs) of(names, values []string) []*dto.LabelPair {
	pairs := make([]*dto.LabelPair, len(names))
	for i, name := range names {
		key := [2]string{name, values[i]}
		if p[key] == nil {
			p[key] = &dto.LabelPair{Name: new(name), Value: new(values[i])}
		}
		pairs[i] = p[key]
	}

	slices.SortFunc(pairs, func(a, z *dto.LabelPair) int { return strings.Compare(a.GetName(), z.GetName()) })
	return pairs
}

// gaugeValues holds the values of one scrape, most of which are 0 or 1.
type gaugeValues map[float64]*dto.Gauge

// getOrCreate returns the gauge with the given value, and creates it if necessary.
func (v gaugeValues) getOrCreate(value float64) *dto.Gauge {
	if v[value] == nil {
		v[value] = &dto.Gauge{Value: new(value)}
	}
	return v[value]
}
