package io.tidemark.sinks;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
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
 * Loads the classes that use the libraries for Azure, Google Cloud, SSH and native calls. An installation keeps these libraries in the
 * directory {@code cloud} beside its other jars, and off the class path: Java opens every jar of the class path when it looks for a service,
 * also in a process that only archives one segment into a directory. If the libraries are on the class path, they are used from there.
 */
public final class StoreLibraries extends URLClassLoader {

    private static final List<String> PACKAGES = List.of(
            "io.tidemark.sinks.azure.",
            "io.tidemark.sinks.google.",
            "io.tidemark.sinks.ssh.",
            "io.tidemark.sinks.libc.");
    private static final Map<Path, StoreLibraries> LOADERS = new ConcurrentHashMap<>();

    static {
        registerAsParallelCapable();
    }

    private StoreLibraries(URL[] jars) {
        super("cloud", jars, StoreLibraries.class.getClassLoader());
    }

    /**
     * Returns a new object of a class that has one public constructor. Blocks.
     *
     * @param purpose what the library is for, in messages
     * @param library the file of any class of the library
     * @throws StoreException if the constructor throws one, or if the library cannot be loaded
     */
    public static <T> T create(Class<T> type, String className, String purpose, String library, Object... arguments) {
        ClassLoader loader = StoreLibraries.class.getClassLoader();
        try {
            if (loader.getResource(library) == null) {
                loader = LOADERS.computeIfAbsent(ownPlace(), jar -> beside(jar, purpose));
            }
            return type.cast(loader.loadClass(className).getConstructors()[0].newInstance(arguments));
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof StoreException known
                    ? known
                    : unusable(purpose, String.valueOf(e.getCause()), e);
        } catch (ReflectiveOperationException | URISyntaxException | LinkageError e) {
            throw unusable(purpose, e.toString(), e);
        }
    }

    /** Returns the jar or directory of this class. Its code source would not do: class data that were moved have none. */
    private static Path ownPlace() throws URISyntaxException {
        String file = StoreLibraries.class.getName().replace('.', '/') + ".class";
        String url = String.valueOf(StoreLibraries.class.getResource("/" + file));
        String place = url.substring(0, url.length() - file.length());
        return Path.of(new URI(
                place.startsWith("jar:") ? place.substring("jar:".length(), place.length() - "!/".length()) : place));
    }

    private static StoreLibraries beside(Path own, String purpose) {
        Path directory = own.resolveSibling("cloud");
        try (Stream<Path> files = Files.list(directory)) {
            List<URL> jars = new ArrayList<>(List.of(own.toUri().toURL()));
            for (Path jar : files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList()) {
                jars.add(jar.toUri().toURL());
            }
            return new StoreLibraries(jars.toArray(URL[]::new));
        } catch (IOException e) {
            throw unusable(purpose, directory + " cannot be read", e);
        }
    }

    private static StoreUnsuitable unusable(String purpose, String why, Throwable cause) {
        return new StoreUnsuitable(
                "the libraries for " + purpose + " cannot be loaded: " + why
                        + "\nHINT: the installation needs the whole directory lib/cloud; install Tidemark again",
                cause);
    }

    /** Defines our own packages here. The parent has their classes too, but from there they would not find the libraries. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (PACKAGES.stream().noneMatch(name::startsWith)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
