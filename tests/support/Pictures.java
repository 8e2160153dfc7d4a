package support;

import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Takes screenshots of HTML reports and dashboards, so that a developer can review visual changes. */
public final class Pictures {
    private static final int DESKTOP_WIDTH_PX = 1440;
    private static final int PHONE_WIDTH_PX = 390;
    private static final int HEIGHT_PX = 900;
    private static final long DASHBOARD_INTERVAL_MS = 10_000;

    private final Browser browser;
    private final Path directory;

    public Pictures(Browser browser, Path directory) {
        this.browser = browser;
        this.directory = directory;
    }

    /**
     * Captures the reports of finished runs. A live dashboard is captured every ten seconds until its run ends.
     *
     * @param args the output directory, followed by run directories or dashboard URLs
     */
    public static void main(String... args) throws Exception {
        Path directory = Files.createDirectories(Path.of(args[0]));
        try (Browser browser = new Browser()) {
            Pictures pictures = new Pictures(browser, directory);
            for (String page : List.of(args).subList(1, args.length)) {
                if (page.startsWith("http:")) {
                    pictures.captureDashboard(URI.create(page));
                } else {
                    pictures.captureReport(Path.of(page).toAbsolutePath());
                }
            }
        }
    }

    private void captureReport(Path run) throws Exception {
        browser.viewport(DESKTOP_WIDTH_PX, HEIGHT_PX, false);
        browser.open(run.resolve("report.html").toUri().toString());
        take("" + run.getFileName());
    }

    /** Captures the current page at desktop and phone widths, in both the light and the dark theme. */
    public void take(String name) throws Exception {
        for (int width : new int[] {DESKTOP_WIDTH_PX, PHONE_WIDTH_PX}) {
            for (boolean dark : new boolean[] {false, true}) {
                browser.viewport(width, HEIGHT_PX, dark);
                saveScreenshot(name.replace(' ', '-') + "-" + width + (dark ? "-dark" : ""));
            }
        }
        browser.viewport(DESKTOP_WIDTH_PX, HEIGHT_PX, false);
    }

    private void saveScreenshot(String name) throws IOException {
        Files.write(Files.createDirectories(directory).resolve(name + ".png"), browser.picture());
    }

    private void captureDashboard(URI page) throws Exception {
        browser.viewport(DESKTOP_WIDTH_PX, HEIGHT_PX, false);
        browser.open(page.toString());

        for (int number = 0; isServed(page); number++) {
            saveScreenshot(String.format("live-%03d", number));
            Thread.sleep(DASHBOARD_INTERVAL_MS);
        }
        saveScreenshot("live-end");
    }

    private static boolean isServed(URI page) throws IOException {
        try {
            page.toURL().openStream().close();
            return true;
        } catch (SocketException refusedOrReset) {
            return false;
        }
    }
}
