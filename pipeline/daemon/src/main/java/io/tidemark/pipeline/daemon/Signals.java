package io.tidemark.pipeline.daemon;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/**
 * Handles signals to this process. Java's only way to do this without ending the process is {@code sun.misc.Signal}, which the
 * module jdk.unsupported exports. It is called by reflection, because javac warns of a direct use, and the build treats
 * warnings as errors.
 */
public final class Signals {
    private Signals() {}

    /**
     * Runs the action for each signal of this name, on a separate thread, in place of Java's own reaction.
     *
     * @param name without SIG
     * @return false if this Java cannot do that, or if the process was started with the signal ignored, as {@code nohup} does. Java then
     *     leaves it ignored
     */
    public static boolean handle(String name, Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            InvocationHandler reaction = (proxy, method, arguments) -> reaction(proxy, method, arguments, action);
            Object proxy = Proxy.newProxyInstance(handler.getClassLoader(), new Class<?>[] {handler}, reaction);
            Object before = signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
            return !handler.getField("SIG_IGN").get(null).equals(before);
        } catch (ReflectiveOperationException | RuntimeException notHere) {
            return false;
        }
    }

    private static Object reaction(Object proxy, Method method, Object[] arguments, Runnable action) {
        return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> "signal handler of the daemon";
            default -> {
                action.run();
                yield Void.TYPE;
            }
        };
    }
}
