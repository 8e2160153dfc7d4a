package scripts.lib.core.cli;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.input.BoundedInputStream;

/** One of several files that were concatenated. TextFile opens it as if it were still a file of its own. */
public final class FilePart extends File {
    private static final long serialVersionUID = 1;

    private final File whole;
    private final int number;
    private final long start;
    private final long end;

    /** The parts are numbered from 1. The start and the exclusive end count the bytes of the decoded text. */
    public FilePart(File whole, int number, long start, long end) {
        super(whole.getPath());
        this.whole = whole;
        this.number = number;
        this.start = start;
        this.end = end;
    }

    File whole() {
        return whole;
    }

    /** Selects this part from the text of the whole file. */
    InputStream cutFrom(InputStream in) throws IOException {
        IOUtils.skipFully(in, start);
        return BoundedInputStream.builder()
                .setInputStream(in)
                .setMaxCount(length())
                .get();
    }

    @Override
    public long length() {
        return end - start;
    }

    @Override
    public String toString() {
        return whole + " (part " + number + ")";
    }
}
