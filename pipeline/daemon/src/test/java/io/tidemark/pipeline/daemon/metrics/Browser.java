package io.tidemark.pipeline.daemon.metrics;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A Chromium without a window, which reaches only 127.0.0.1. It is driven through the WebDriver protocol. */
final class Browser implements AutoCloseable {
    private static final Pattern STARTED = Pattern.compile("started successfully on port (\\d+)\\.");

    private final HttpClient client = HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .version(HttpClient.Version.HTTP_1_1)
            .build();
    private final Process driver;
    private String address;
    private int width;

    /** Skips the test if the programs are missing. */
    Browser(Path directory) throws IOException {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(one -> Files.isExecutable(Path.of(one, "chromedriver"))),
                "chromedriver is not on the PATH; Debian has it in the package chromium-driver");
        Path log = directory.resolve("driver.log");
        ProcessBuilder builder = new ProcessBuilder("chromedriver", "--port=0")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("HOME", directory.toString());
        driver = builder.start();
        try {
            WatchedHost.await(
                    () -> !driver.isAlive() || STARTED.matcher(read(log)).find());
            Matcher port = STARTED.matcher(read(log));
            if (!port.find()) {
                throw new IOException("chromedriver has not started: " + read(log));
            }
            address = "http://127.0.0.1:" + port.group(1) + "/session";
            // The sandbox does not start as root, and the browser sees only pages of the test.
            List<String> options = List.of(
                    "--headless",
                    "--no-sandbox",
                    "--disable-gpu",
                    "--disable-dev-shm-usage",
                    "--hide-scrollbars",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--no-first-run",
                    "--no-proxy-server",
                    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                    "--user-data-dir=" + directory.resolve("profile"));
            address += "/"
                    + post(
                                    "",
                                    Map.of(
                                            "capabilities",
                                            Map.of(
                                                    "alwaysMatch",
                                                    Map.of("goog:chromeOptions", Map.of("args", options)))))
                            .getAsJsonObject()
                            .get("sessionId")
                            .getAsString();
        } catch (IOException | RuntimeException failure) {
            kill();
            throw failure;
        }
    }

    private static String read(Path log) {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void open(int port, int screenWidth, int screenHeight) {
        width = screenWidth;
        devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", screenHeight, "deviceScaleFactor", 1, "mobile", width < 600));
        post("/url", Map.of("url", "http://127.0.0.1:" + port + "/"));
    }

    void leave() {
        post("/url", Map.of("url", "about:blank"));
    }

    /** @param scheme {@code light} or {@code dark} */
    void prefer(String scheme) {
        devTools(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    JsonElement run(String script, Object... arguments) {
        return post("/execute/sync", Map.of("script", script, "args", List.of(arguments)));
    }

    /** Returns the text of each element that a reader can see. */
    List<String> texts(String selector) {
        return run(
                        "return Array.from(document.querySelectorAll(arguments[0])).filter(one => one.checkVisibility())"
                                + ".map(one => one.innerText.replace(/\\s+/g, ' ').trim())",
                        selector)
                .getAsJsonArray()
                .asList()
                .stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    void click(String selector) {
        String element = post("/element", Map.of("using", "css selector", "value", selector))
                .getAsJsonObject()
                .asMap()
                .values()
                .iterator()
                .next()
                .getAsString();
        post("/element/" + element + "/click", Map.of());
    }

    /** Sets the page's clock ahead. */
    void pass(Duration time) {
        run("const before = Date.now, more = arguments[0]; Date.now = () => before() + more", time.toMillis());
    }

    /** Stores a picture of the whole page in {@code target/pictures}, for people who change its look. */
    void picture(String name) throws IOException {
        int height = run("return document.documentElement.scrollHeight").getAsInt();
        String png = devTools(
                        "Page.captureScreenshot",
                        Map.of(
                                "captureBeyondViewport",
                                true,
                                "clip",
                                Map.of("x", 0, "y", 0, "width", width, "height", height, "scale", 1)))
                .getAsJsonObject()
                .get("data")
                .getAsString();
        Files.write(
                Files.createDirectories(Path.of("target/pictures")).resolve(name + "-" + width + ".png"),
                Base64.getDecoder().decode(png));
    }

    private JsonElement devTools(String command, Map<String, ?> parameters) {
        return post("/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
    }

    private JsonElement post(String path, Map<String, ?> body) {
        return send(HttpRequest.newBuilder(URI.create(address + path))
                .POST(HttpRequest.BodyPublishers.ofString(new Gson().toJson(body))));
    }

    private JsonElement send(HttpRequest.Builder request) {
        HttpResponse<String> answer = client.sendAsync(
                        request.timeout(Duration.ofMinutes(2)).build(), HttpResponse.BodyHandlers.ofString())
                .join();
        if (answer.statusCode() != 200) {
            throw new IllegalStateException(answer.uri() + ": " + answer.body());
        }
        return JsonParser.parseString(answer.body()).getAsJsonObject().get("value");
    }

    private void kill() {
        driver.descendants().forEach(ProcessHandle::destroyForcibly);
        driver.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        try {
            send(HttpRequest.newBuilder(URI.create(address)).DELETE());
        } finally {
            kill();
        }
    }
}
