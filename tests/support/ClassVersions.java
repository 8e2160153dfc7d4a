package support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Lets an older JVM load a jar. A class still fails there if it calls a method that this JVM lacks. */
final class ClassVersions {
    private static final int MAJOR_VERSION_OFFSET = 6;
    private static final int MAJOR_VERSION_BEFORE_JAVA_1 = 44;

    private ClassVersions() {}

    static void copyFor(int javaVersion, Path jar, Path copy) throws IOException {
        try (var in = new ZipInputStream(Files.newInputStream(jar));
                var out = new ZipOutputStream(Files.newOutputStream(copy))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                byte[] content = in.readAllBytes();
                if (entry.getName().endsWith(".class")) {
                    ByteBuffer.wrap(content)
                            .putShort(MAJOR_VERSION_OFFSET, (short) (MAJOR_VERSION_BEFORE_JAVA_1 + javaVersion));
                }

                out.putNextEntry(new ZipEntry(entry.getName()));
                out.write(content);
            }
        }
    }
}
