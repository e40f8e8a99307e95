package io.tidemark.pipeline.cli.text;

import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.ArrayList;
import java.util.List;

/** Prints rows of text in columns, each as wide as its widest cell. */
public final class TextTable {
    private final List<String[]> rows = new ArrayList<>();
    private final int[] widths;

    public TextTable(String... headings) {
        this.widths = new int[headings.length];
        row(headings);
    }

    public void row(String... cells) {
        String[] printable = new String[cells.length];
        for (int i = 0; i < cells.length; i++) {
            printable[i] = Printable.of(cells[i]);
            widths[i] = Math.max(widths[i], printable[i].length());
        }
        rows.add(printable);
    }

    public void print(Output out) {
        lines().forEach(out::println);
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.length; i++) {
                line.append(row[i]);
                if (i + 1 < row.length) {
                    line.append(" ".repeat(widths[i] - row[i].length() + 2));
                }
            }
            lines.add(line.toString());
        }
        return lines;
    }
}
