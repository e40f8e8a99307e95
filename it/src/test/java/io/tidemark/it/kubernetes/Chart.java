package io.tidemark.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.tidemark.it.child.CondaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Runs Helm on the chart, with the example's values. */
final class Chart {
    static final Path ROOT = Path.of(System.getProperty("tidemark.root"));
    private static final Path HELM = ROOT.resolve("deploy/helm");
    private static final CondaProgram PROGRAM = new CondaProgram("helm", "kubernetes-helm=4.2.0");

    private Chart() {}

    /** What a program has printed, and how it ended. */
    record Ended(int exit, String out, String errors) {
        String succeeded() {
            assertThat(exit).as(out + errors).isZero();
            return out;
        }
    }

    static Ended helm(String verb, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(PROGRAM.file().toString(), verb));
        if (verb.equals("template")) {
            command.add("tidemark");
        }
        command.addAll(List.of(
                HELM.resolve("tidemark").toString(),
                "--values",
                HELM.resolve("example-values.yaml").toString()));
        command.addAll(List.of(options));
        return run(command);
    }

    static Ended pluginTemplate(String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                PROGRAM.file().toString(),
                "template",
                "tidemark",
                HELM.resolve("tidemark-cnpg").toString(),
                "--set=image=tidemark:1"));
        command.addAll(List.of(options));
        return run(command);
    }

    /** Returns the objects of the chart, and those of the example of a server. */
    static List<JsonObject> objects(String... options) throws IOException, InterruptedException {
        return parsed(
                helm("template", options).succeeded() + "\n---\n" + Files.readString(HELM.resolve("statefulset.yaml")));
    }

    static List<JsonObject> parsed(String all) {
        List<JsonObject> objects = new ArrayList<>();
        for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(all)) {
            if (document != null) {
                objects.add(new Gson().toJsonTree(document).getAsJsonObject());
            }
        }
        return objects;
    }

    static JsonObject find(List<JsonObject> objects, String kind, String name) {
        return objects.stream()
                .filter(object -> object.get("kind").getAsString().equals(kind)
                        && at(object, "metadata").get("name").getAsString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    static JsonObject at(JsonObject object, String path) {
        JsonObject found = object;
        for (String field : path.split("\\.", -1)) {
            found = found.getAsJsonObject(field);
        }
        return found;
    }

    static Ended run(List<String> command) throws IOException, InterruptedException {
        Path out = Files.createTempFile("tidemark-chart", ".out");
        Path errors = Files.createTempFile("tidemark-chart", ".errors");
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            assertThat(process.waitFor(4, TimeUnit.MINUTES))
                    .as("the end of %s", command)
                    .isTrue();
            return new Ended(process.exitValue(), Files.readString(out), Files.readString(errors));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            Files.delete(out);
            Files.delete(errors);
        }
    }
}
