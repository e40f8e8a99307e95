package io.tidemark.pipeline.restore.request;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Something that the user should know about a restore. Its kind decides where it is shown.
 *
 * @param settings the settings of the server whose change it announces
 */
public record Note(Kind kind, String text, Set<String> settings) {
    /** Who needs a note. */
    public enum Kind {
        /** It says what the restored data may lack, which matters for a scratch copy too. */
        DATA,
        /** It is about the server that will run on the directory. */
        SERVER,
        /** Every restore of this kind has it, or the user has read it already. The short output leaves it out. */
        ROUTINE;

        public Note of(String text) {
            return new Note(this, text, Set.of());
        }

        public List<Note> of(List<String> texts) {
            return texts.stream().map(this::of).toList();
        }
    }

    /** Returns notes that explain these settings. */
    public static List<Note> about(List<ServerSetting> settings, List<String> texts) {
        Set<String> names = settings.stream().map(ServerSetting::name).collect(Collectors.toUnmodifiableSet());
        return texts.stream().map(text -> new Note(Kind.SERVER, text, names)).toList();
    }

    public static List<String> texts(List<Note> notes) {
        return notes.stream().map(Note::text).toList();
    }

    public boolean isRoutine() {
        return kind == Kind.ROUTINE;
    }
}
