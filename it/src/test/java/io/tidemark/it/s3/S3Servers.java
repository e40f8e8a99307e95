package io.tidemark.it.s3;

import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The S3 servers of a test process. Each is started when a test first needs it, and then shared. Tests get this object as a
 * parameter.
 */
public final class S3Servers {
    private final Path directory;
    private final List<S3Proxy> own = new ArrayList<>();
    private @Nullable S3Proxy proxy;
    private @Nullable VersityGateway versity;
    private @Nullable Minio minio;
    private @Nullable Garage garage;
    private @Nullable SeaweedFs seaweedFs;

    S3Servers() {
        try {
            directory = Files.createTempDirectory("tidemark-s3-");
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::cleanUp, "s3-strike"));
    }

    /** Returns the shared S3Proxy. Tests must not stop it. */
    public synchronized S3Proxy s3proxy() {
        if (proxy == null) {
            proxy = new S3Proxy(newDirectory("s3proxy"));
        }
        return proxy;
    }

    /** Starts an S3Proxy for a test that stops it. */
    public synchronized S3Proxy ownS3Proxy() {
        S3Proxy another = new S3Proxy(newDirectory("s3proxy-" + own.size()));
        own.add(another);
        return another;
    }

    /** Returns the shared versitygw. Tests must not stop it; they are skipped if it is not installed. */
    public synchronized VersityGateway versitygw() {
        if (versity == null) {
            versity = new VersityGateway(VersityGateway.program(), newDirectory("versitygw"));
        }
        return versity;
    }

    /** Returns the shared MinIO. Tests must not stop it; they are skipped if it cannot be installed. */
    public synchronized Minio minio() {
        if (minio == null) {
            minio = Minio.startedIn(newDirectory("minio"));
        }
        return minio;
    }

    /** Returns the shared SeaweedFS, on the same terms. */
    public synchronized SeaweedFs seaweedFs() {
        if (seaweedFs == null) {
            seaweedFs = new SeaweedFs(newDirectory("weed"));
        }
        return seaweedFs;
    }

    /** Returns the shared Garage, on the same terms. */
    public synchronized Garage garage() {
        if (garage == null) {
            garage = new Garage(newDirectory("garage"));
        }
        return garage;
    }

    private Path newDirectory(String name) {
        try {
            return Files.createDirectory(
                    directory.resolve(name),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void cleanUp() {
        own.forEach(S3Proxy::close);
        if (proxy != null) {
            proxy.close();
        }
        if (versity != null) {
            versity.close();
        }
        if (minio != null) {
            minio.close();
        }
        if (seaweedFs != null) {
            seaweedFs.close();
        }
        if (garage != null) {
            garage.close();
        }
        ScratchDirectory.delete(directory);
    }

    /** Passes the servers to tests. All test classes of this process share them. */
    public static final class Provided implements ParameterResolver {
        /** Makes the object when a test first needs it. */
        private static final class One {
            static final S3Servers SERVERS = new S3Servers();
        }

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == S3Servers.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return One.SERVERS;
        }
    }
}
