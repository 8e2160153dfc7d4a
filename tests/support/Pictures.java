package support;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Takes pictures of pages, for somebody to look at: a change to a page is right when it looks right. */
public final class Pictures {
    private static final int HEIGHT = 900;
    private static final long PAUSE_MS = 10_000;

    private final Browser browser;
    private final Path folder;

    public Pictures(Browser browser, Path folder) {
        this.browser = browser;
        this.folder = folder;
    }

    /**
     * Takes pictures of runs that are over, and of the page of one that goes on, every ten seconds until it ends.
     *
     * @param args the folder for the pictures, then the runs' folders, or the address of a live page
     */
    public static void main(String... args) throws Exception {
        Path folder = Files.createDirectories(Path.of(args[0]));
        try (Browser browser = new Browser()) {
            Pictures pictures = new Pictures(browser, folder);
            for (String page : List.of(args).subList(1, args.length)) {
                if (page.startsWith("http:")) {
                    pictures.follow(URI.create(page));
                } else {
                    pictures.takeOfRun(Path.of(page).toAbsolutePath());
                }
            }
        }
    }

    private void takeOfRun(Path run) throws Exception {
        browser.viewport(1440, HEIGHT, false);
        browser.open(run.resolve("report.html").toUri().toString());
        take("" + run.getFileName());
    }

    /** Takes the page that is open, wide and narrow, light and dark. */
    public void take(String name) throws Exception {
        for (int width : new int[] {1440, 390}) {
            for (boolean dark : new boolean[] {false, true}) {
                browser.viewport(width, HEIGHT, dark);
                write(name.replace(' ', '-') + "-" + width + (dark ? "-dark" : ""));
            }
        }
        browser.viewport(1440, HEIGHT, false);
    }

    private void write(String name) throws IOException {
        Files.write(Files.createDirectories(folder).resolve(name + ".png"), browser.picture());
    }

    private void follow(URI page) throws Exception {
        browser.viewport(1440, HEIGHT, false);
        browser.open(page.toString());
        for (int number = 0; isServed(page); number++) {
            write(String.format("live-%03d", number));
            Thread.sleep(PAUSE_MS);
        }
        write("live-end");
    }

    private static boolean isServed(URI page) throws IOException {
        try {
            page.toURL().openStream().close();
            return true;
        } catch (ConnectException ended) {
            return false;
        }
    }
}
