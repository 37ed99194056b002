package browser_test

import (
	"bytes"
	"image/png"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
)

// screenshotPages are the kinds of pages that TestPictures takes screenshots of.
var screenshotPages = []string{
	"empty", "healthy", "mixed", "fleet", "fleet-one", "fleet-locked", "fleet-expired", "many", "moving", "moving-steps", "moving-one",
	"failing-receiver", "deadline-1", "deadline-15", "deadline-1000",
}

// TestPictures takes screenshots of pages on a desktop, a phone and paper, in both colour schemes. If SCREENSHOTS names a folder,
// it saves the first screen and the full length of each page there. Without SCREENSHOTS or SOAK it tests one page.
func TestPictures(t *testing.T) {
	t.Parallel()
	folder := os.Getenv("SCREENSHOTS")
	if folder != "" {
		if err := os.MkdirAll(folder, 0o755); err != nil {
			t.Fatal(err)
		}
	}

	for i, k := range kinds() {
		if !slices.Contains(screenshotPages, k.name) || folder == "" && !soak(i) && k.name != "fleet-one" {
			continue
		}

		t.Run(k.name, func(t *testing.T) {
			b := open(t, serve(t, k.agent(t)), k.path, desktop)
			seen := map[string]display{}
			for _, device := range []display{desktop, desktop.withDark(true), phone, phone.withDark(true), paper} {
				b.emulate(t, device)
				picture := screenshot(t, b, chromedp.CaptureScreenshot())
				shown, err := png.DecodeConfig(bytes.NewReader(picture))
				if err != nil {
					t.Fatal(err)
				}
				if want := int(device.width * device.pixels()); shown.Width != want {
					t.Errorf("%s, %s is %d pixels wide, not %d", k.name, device, shown.Width, want)
				}
				if same, known := seen[string(picture)]; known {
					t.Errorf("%s: %s looks as %s does", k.name, device, same)
				}

				seen[string(picture)] = device
				if folder != "" {
					save(t, filepath.Join(folder, k.name+"-"+device.String()+"-first.png"), picture)
					save(t, filepath.Join(folder, k.name+"-"+device.String()+".png"), screenshot(t, b, chromedp.FullScreenshot(100)))
				}
			}
		})
	}
}

func screenshot(t testing.TB, b *tab, take chromedp.Action[[]byte]) []byte {
	t.Helper()
	picture, err := chromedp.Run(b.ctx, take)
	if err != nil {
		t.Fatal(err)
	}
	return picture
}

func save(t testing.TB, file string, content []byte) {
	t.Helper()
	if err := os.WriteFile(file, content, 0o644); err != nil {
		t.Fatal(err)
	}
}
