//go:build sim

package passwordgen_test

import (
	"bytes"
	"crypto/rand"
	"math"
	mathrand "math/rand/v2"
	"strings"
	"testing"
)

// criticalZ sets the significance of the chi-square tests. It is the normal distribution's quantile for 1e-9, so uniform counts
// fail about once in a billion runs.
const criticalZ = 5.9978

// sampleSize is how many passwords are drawn to test their distribution, even with the race detector. Fewer would not reveal the
// biased generators below.
const sampleSize = 100_000

// biased reports whether counts differ from the expected ones by more than chance explains. It uses Pearson's chi-square test,
// with the Wilson-Hilferty approximation of the quantile. As usual, categories that are expected fewer than five times are
// merged. Any count in an impossible category is a bias.
func biased(counts, expected []float64) bool {
	statistic, free := 0.0, -1.0
	add := func(n, want float64) {
		if want > 0 {
			statistic += (n - want) * (n - want) / want
			free++
		}
	}

	rare, wantRare := 0.0, 0.0
	for i, n := range counts {
		switch want := expected[i]; {
		case want == 0 && n > 0:
			return true
		case want < 5:
			rare, wantRare = rare+n, wantRare+want
		default:
			add(n, want)
		}
	}

	add(rare, wantRare)
	root := 1 - 2/(9*free) + criticalZ*math.Sqrt(2/(9*free))
	return statistic > free*root*root*root
}

// For rules that allow few enough passwords to list them all, each password is equally likely.
func TestAllowedPasswordsAreEquallyLikely(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		r   rules
		all int // computed separately; for example, the first has 8!/2!⁴ orders, half of which begin with a letter
	}{
		"each character twice":     {rules{Length: 16, MaxLength: 8, Allowed: "aB1#", MaxRepeated: 2}, 1260},
		"three digits, two others": {rules{Length: 16, MaxLength: 8, Allowed: "aB1#", MinDigits: 3, MinSpecial: 2}, 1750},
		"with a name to avoid":     {rules{Length: 16, MaxLength: 8, Allowed: "aB1#", MaxRepeated: 2, Username: "Ba"}, 750},
		"with one required": {rules{
			Length: 16, MaxLength: 8, Allowed: "aBc1#", MaxRepeated: 2, MinUnique: 2, Required: "c", MaxSpecial: 1,
			MinAlphas: 6,
		}, 3780},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			index := map[string]int{}
			for _, word := range everyWord(test.r.Allowed, 8) {
				if violation(word, test.r) == "" {
					index[word] = len(index)
				}
			}

			if len(index) != test.all {
				t.Fatalf("%d passwords keep the rules, want %d", len(index), test.all)
			}

			counts, expected := make([]float64, len(index)), make([]float64, len(index))
			const each = 10 // draws per password, on average
			for range each * test.all {
				i, found := index[mustGenerate(t, test.r)]
				if !found {
					t.Fatal("a password that does not keep the rules")
				}
				counts[i]++
			}

			for i := range expected {
				expected[i] = each
			}
			if biased(counts, expected) {
				t.Error("some passwords come more often than others")
			}
		})
	}
}

// If no character may repeat, each order of the characters is equally likely.
func TestPermutationsAreEquallyLikely(t *testing.T) {
	t.Parallel()
	r := rules{Length: 16, MaxLength: 8, Allowed: "aBcD12#-", MaxRepeated: 1}
	index := map[string]int{}
	for _, word := range everyOrder("", r.Allowed) {
		if violation(word, r) == "" {
			index[word] = len(index)
		}
	}

	if len(index) != 4*5040 { // one of the letters, then 7! orders of the rest
		t.Fatalf("%d passwords keep the rules", len(index))
	}

	counts, expected := make([]float64, len(index)), make([]float64, len(index))
	const each = 10
	for range each * len(index) {
		counts[index[mustGenerate(t, r)]]++
	}

	for i := range expected {
		expected[i] = each
	}
	if biased(counts, expected) {
		t.Error("some orders come more often than others")
	}
}

// everyOrder returns prefix followed by each permutation of left.
func everyOrder(prefix, left string) []string {
	if left == "" {
		return []string{prefix}
	}
	var words []string
	for i := range left {
		words = append(words, everyOrder(prefix+left[i:i+1], left[:i]+left[i+1:])...)
	}
	return words
}

// At each position, a character is as frequent as the share of all valid passwords that have it there.
func TestEachPositionIsUnbiased(t *testing.T) {
	t.Parallel()
	if place := biasedPosition(t, func() string { return mustGenerate(t, rules{Length: 16, MaxLength: 8, Wide: true}) }); place >= 0 {
		t.Errorf("place %d is uneven", place)
	}
}

// This shows that the test above can detect a biased generator.
func TestBiasedGeneratorsAreDetected(t *testing.T) {
	t.Parallel()
	all := strings.Join(byKind, "")
	letters := byKind[0] + byKind[1]

	one := func(from string) byte { return from[mathrand.IntN(len(from))] }
	keeps := func(word []byte) bool { return violation(string(word), rules{Length: 16, MaxLength: 8}) == "" }
	for name, generate := range map[string]func(word []byte){
		"bytes are taken modulo the alphabet": func(word []byte) {
			for first := true; first || !keeps(word); first = false {
				_, _ = rand.Read(word)
				word[0] = letters[int(word[0])%len(letters)]
				for i := 1; i < len(word); i++ {
					word[i] = all[int(word[i])%len(all)]
				}
			}
		},
		"a missing kind is put in afterwards": func(word []byte) {
			for {
				word[0] = one(letters)
				for i := 1; i < len(word); i++ {
					word[i] = one(all)
				}

				for _, kind := range byKind {
					if !bytes.ContainsAny(word, kind) {
						word[1+mathrand.IntN(len(word)-1)] = one(kind)
					}
				}

				if keeps(word) {
					return
				}
			}
		},
		"one of each kind, the rest from all, then mixed": func(word []byte) {
			for first := true; first || !keeps(word); first = false {
				for i := range word {
					word[i] = one(all)
					if i < len(byKind) {
						word[i] = one(byKind[i])
					}
				}
				mathrand.Shuffle(len(word), func(i, j int) { word[i], word[j] = word[j], word[i] })
			}
		},
		"the last character of a kind is left out": func(word []byte) {
			for first := true; first || !keeps(word); first = false {
				word[0] = one(letters[:len(letters)-1])
				for i := 1; i < len(word); i++ {
					word[i] = one(all)
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			word := make([]byte, 8)
			next := func() string {
				generate(word)
				return string(word)
			}
			if biasedPosition(t, next) < 0 {
				t.Error("it passes for even")
			}
		})
	}

	even := func() string {
		word := make([]byte, 8)
		for first := true; first || !keeps(word); first = false {
			word[0] = one(letters)
			for i := 1; i < len(word); i++ {
				word[i] = one(all)
			}
		}
		return string(word)
	}
	if biasedPosition(t, even) >= 0 {
		t.Error("an even one passes for uneven")
	}
}

// biasedPosition draws passwords of 8 characters, and returns the first position whose characters have the wrong distribution. It
// returns 8 if the numbers of characters of each kind have the wrong distribution, and -1 if it finds no bias.
func biasedPosition(t *testing.T, generate func() string) int {
	t.Helper()
	const length, size = 8, 128
	var counts, expected [length][size]float64
	mixes, expectedMixes := make([]float64, 1<<16), make([]float64, 1<<16)
	for range sampleSize {
		password := generate()
		for place, char := range []byte(password) {
			counts[place][char]++
		}
		mixes[mixOf(password)]++
	}

	// Each sequence of kinds stands for as many passwords as the product of the kinds' sizes.
	total, passwords := 0.0, map[string]float64{}
	for _, order := range everyWord("Aa1#", length) {
		if violation(order, rules{Length: 16, MaxLength: length}) != "" {
			continue
		}
		passwords[order] = 1
		for _, kind := range order {
			passwords[order] *= float64(len(byKind[kindAt(kind)]))
		}
		total += passwords[order]
	}

	for order, n := range passwords {
		share := sampleSize * n / total
		expectedMixes[mixOf(order)] += share
		for place, kind := range order {
			for _, char := range byKind[kindAt(kind)] {
				expected[place][char] += share / float64(len(byKind[kindAt(kind)]))
			}
		}
	}

	for place := range length {
		if biased(counts[place][:], expected[place][:]) {
			return place
		}
	}

	if biased(mixes, expectedMixes) {
		return length
	}
	return -1
}

// mixOf encodes in one number how many characters of each kind the password has.
func mixOf(password string) int {
	mix := 0
	for _, char := range password {
		mix += 1 << (4 * kindAt(char))
	}
	return mix
}
