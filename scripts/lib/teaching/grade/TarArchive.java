//DEPS org.apache.commons:commons-compress:1.28.0

package scripts.lib.teaching.grade;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import scripts.lib.teaching.grade.LimitedInput.Limit;

/**
 * Reads an untrusted tar archive, which may be compressed with gzip or bzip2. A tar archive has no index, so all its
 * files are extracted at once. They get numbers instead of their names, and links are never created.
 */
final class TarArchive {
    /** The library keeps long names and extended headers in memory. */
    private static final long MAX_HEADER_BYTES = 1 << 20;

    private TarArchive() {}

    static boolean isTar(Path file) throws IOException {
        try (InputStream in = decompress(file)) {
            byte[] header = in.readNBytes(TarConstants.DEFAULT_RCDSIZE);
            return TarArchiveInputStream.matches(header, header.length);
        } catch (EOFException e) {
            throw truncated(e);
        }
    }

    /** Extracts the archive into an empty directory, and returns its tree of files. */
    static SubmittedFile extract(Path file, Path directory, Limit limit) throws IOException {
        try (InputStream bytes = new LimitedInput(decompress(file), limit)) {
            SubmittedFile root = readEntries(bytes, directory, limit);

            // The checksum of a compressed file is verified only at its end.
            bytes.transferTo(OutputStream.nullOutputStream());
            return root;
        } catch (EOFException e) {
            throw truncated(e);
        } catch (StackOverflowError e) {
            // The library reads consecutive extended headers recursively.
            throw new IOException("it has too many extended headers");
        }
    }

    private static SubmittedFile readEntries(InputStream bytes, Path directory, Limit limit) throws IOException {
        Limit contentLimit = new Limit(Long.MAX_VALUE);
        LimitedInput input = new LimitedInput(bytes, contentLimit);
        TarArchiveInputStream tar = new TarArchiveInputStream(input, StandardCharsets.UTF_8.name());
        ArchivedFile root = ArchivedFile.directory("");

        for (int number = 0; number <= ArchivedFile.MAX_ENTRIES; number++) {
            Limit headerLimit = new Limit(MAX_HEADER_BYTES);
            input.switchTo(headerLimit);
            TarArchiveEntry entry = tar.getNextEntry();
            input.switchTo(contentLimit);

            if (entry == null) {
                // The library also returns null if the file ends without the empty record that closes an archive.
                if (headerLimit.usedBytes() < 2 * TarConstants.DEFAULT_RCDSIZE) {
                    throw new EOFException();
                }
                return root;
            }
            if (!entry.isCheckSumOK()) {
                throw new IOException("one of its headers is damaged");
            }

            if (entry.isDirectory()) {
                root.addDirectory(entry.getName());
            } else if (isRegularFile(entry)) {
                // The holes of a sparse file aren't in the stream, so they have to be counted separately.
                InputStream content = entry.isSparse() ? new LimitedInput(tar, limit) : tar;
                Path target = directory.resolve(Integer.toString(number));
                Files.copy(content, target);
                root.addFile(entry.getName(), FileSignature.of(target), () -> Files.newInputStream(target));
            } else {
                root.addSpecialFile(entry.getName());
            }
        }
        throw new IOException("it has more than " + ArchivedFile.MAX_ENTRIES + " files");
    }

    private static boolean isRegularFile(TarArchiveEntry entry) {
        byte type = entry.getLinkFlag();
        return type == TarConstants.LF_NORMAL || type == TarConstants.LF_OLDNORM || entry.isSparse();
    }

    private static InputStream decompress(Path file) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(file));
        try {
            in.mark(TarConstants.DEFAULT_RCDSIZE);
            byte[] start = in.readNBytes(TarConstants.DEFAULT_RCDSIZE);
            in.reset();

            if (GzipCompressorInputStream.matches(start, start.length)) {
                return new GZIPInputStream(in);
            }
            if (BZip2CompressorInputStream.matches(start, start.length)) {
                return new BZip2CompressorInputStream(in, /* decompressConcatenated= */ true);
            }
            return in;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    private static IOException truncated(EOFException cause) {
        return new IOException("it is truncated", cause);
    }
}
