package io.tidemark.sinks.cloud;

import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnsuitable;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Loads the classes that use Microsoft's and Google's libraries. An installation keeps these libraries in the directory {@code cloud} beside
 * its other jars, and off the class path: Java opens every jar of the class path when it looks for a service, also in a process that only
 * archives one segment into a directory. If the libraries are on the class path, they are used from there.
 */
final class CloudLibraries extends URLClassLoader {
    private static final String AZURE = "io.tidemark.sinks.azure.";
    private static final String GOOGLE = "io.tidemark.sinks.google.";
    private static final Map<Path, CloudLibraries> LOADERS = new ConcurrentHashMap<>();

    static {
        registerAsParallelCapable();
    }

    private CloudLibraries(URL[] jars) {
        super("cloud", jars, CloudLibraries.class.getClassLoader());
    }

    static CloudService service(CloudSettings settings, CloudTools tools) {
        boolean azure = settings.vendor() == CloudSettings.Vendor.AZURE;
        String library = azure
                ? "com/azure/storage/blob/BlobAsyncClient.class"
                : "com/google/api/services/storage/Storage.class";
        ClassLoader loader = CloudLibraries.class.getClassLoader();
        try {
            if (loader.getResource(library) == null) {
                Path own = Path.of(CloudLibraries.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI());
                loader = LOADERS.computeIfAbsent(own, CloudLibraries::beside);
            }
            return loader.loadClass(azure ? AZURE + "AzureBlobs" : GOOGLE + "GoogleBucket")
                    .asSubclass(CloudService.class)
                    .getConstructor(CloudSettings.class, CloudTools.class)
                    .newInstance(settings, tools);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof StoreException known ? known : unusable(String.valueOf(e.getCause()), e);
        } catch (ReflectiveOperationException | URISyntaxException | LinkageError e) {
            throw unusable(e.toString(), e);
        }
    }

    private static CloudLibraries beside(Path own) {
        Path directory = own.resolveSibling("cloud");
        try (Stream<Path> files = Files.list(directory)) {
            List<URL> jars = new ArrayList<>(List.of(own.toUri().toURL()));
            for (Path jar : files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList()) {
                jars.add(jar.toUri().toURL());
            }
            return new CloudLibraries(jars.toArray(URL[]::new));
        } catch (IOException e) {
            throw unusable(directory + " cannot be read", e);
        }
    }

    private static StoreUnsuitable unusable(String why, Throwable cause) {
        return new StoreUnsuitable(
                "the libraries for Azure and Google Cloud cannot be loaded: " + why
                        + "\nHINT: the installation needs the whole directory lib/cloud; install Tidemark again",
                cause);
    }

    /** Defines our own two packages here. The parent has their classes too, but from there they would not find the libraries. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(AZURE) && !name.startsWith(GOOGLE)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
