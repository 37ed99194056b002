package metrics

import "github.com/prometheus/client_golang/prometheus"

// NewProxyRequests returns a counter of proxy requests by result.
func NewProxyRequests() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: prefix + "proxy_requests_total",
		Help: "Requests to the proxy of an integration, by result.",
	}, []string{"mount", "name", "result"})
}

// A Proxy reports how many requests are queued, and how many URL paths it is blocking after a 401 from Oracle.
type Proxy interface {
	Waiting() int
	BlockedURLPathCount() int
}

// IntegrationRef identifies an integration by mount and name. The gauges of all proxies for that integration are added up.
type IntegrationRef struct{ Mount, Name string }

// NewProxyGauges returns a collector for the state of proxies. The map must not change once it is registered.
func NewProxyGauges(proxies map[IntegrationRef][]Proxy) prometheus.Collector {
	labels := []string{"mount", "name"}
	return proxyGauges{
		proxies:         proxies,
		waitingRequests: prometheus.NewDesc(prefix+"proxy_waiting_requests", "Requests that the proxy has not sent to Oracle yet.", labels, nil),
		blockedURLPaths: prometheus.NewDesc(prefix+"proxy_held_paths", "Paths that the proxy holds after a 401.", labels, nil),
	}
}

type proxyGauges struct {
	proxies                          map[IntegrationRef][]Proxy
	waitingRequests, blockedURLPaths *prometheus.Desc
}

// Describe implements prometheus.Collector.
func (g proxyGauges) Describe(out chan<- *prometheus.Desc) {
	out <- g.waitingRequests
	out <- g.blockedURLPaths
}

// Collect implements prometheus.Collector.
func (g proxyGauges) Collect(out chan<- prometheus.Metric) {
	for name, proxies := range g.proxies {
		waiting := 0
		held := 0
		for _, p := range proxies {
			waiting += p.Waiting()
			held += p.BlockedURLPathCount()
		}
		out <- prometheus.MustNewConstMetric(g.waitingRequests, prometheus.GaugeValue, float64(waiting), name.Mount, name.Name)
		out <- prometheus.MustNewConstMetric(g.blockedURLPaths, prometheus.GaugeValue, float64(held), name.Mount, name.Name)
	}
}
