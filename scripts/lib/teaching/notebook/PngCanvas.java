package scripts.lib.teaching.notebook;

import java.awt.BasicStroke;
import java.awt.Color;
import java.awt.Font;
import java.awt.Graphics2D;
import java.awt.RenderingHints;
import java.awt.Shape;
import java.awt.geom.Line2D;
import java.awt.geom.Rectangle2D;
import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javax.imageio.ImageIO;

/**
 * Draws a chart as PNG, which Jupyter shows in every notebook; SVG it does not. It has a ground of its own, so that it
 * can be read on a dark page as well.
 */
final class PngCanvas {
    static final int WIDTH = 760;
    /** Pixels of a unit: text stays sharp on a screen with many of them. */
    private static final int SCALE = 2;

    private static final String TEXT = "#333333";

    static {
        System.setProperty("java.awt.headless", "true"); // a display may be named that is not there
        ImageIO.setUseCache(false);
    }

    private final List<Consumer<Graphics2D>> drawn = new ArrayList<>();

    private void draw(String colour, Consumer<Graphics2D> what) {
        drawn.add(graphics -> {
            graphics.setColor(Color.decode(colour));
            what.accept(graphics);
        });
    }

    void box(double x, double y, double width, double height, String colour) {
        draw(colour, graphics -> graphics.fill(new Rectangle2D.Double(x, y, width, height)));
    }

    void line(double x1, double y1, double x2, double y2, String colour) {
        draw(colour, graphics -> graphics.draw(new Line2D.Double(x1, y1, x2, y2)));
    }

    /** Draws a line twice as thick. */
    void curve(Shape curve, String colour) {
        draw(colour, graphics -> graphics.fill(new BasicStroke(2).createStrokedShape(curve)));
    }

    /** Writes a text. @param before which part of it is left of x: 0, 0.5 or 1 */
    void text(double x, double y, double before, String text) {
        draw(TEXT, graphics -> {
            try {
                double width = graphics.getFontMetrics().stringWidth(text);
                graphics.drawString(text, (float) (x - before * width), (float) y);
            } catch (RuntimeException | InternalError | LinkageError noFonts) {
                // a machine without fonts: the sentence below the chart has its numbers
            }
        });
    }

    byte[] png(int height) throws IOException {
        BufferedImage image = new BufferedImage(SCALE * WIDTH, SCALE * height, BufferedImage.TYPE_INT_RGB);
        Graphics2D graphics = image.createGraphics();
        graphics.scale(SCALE, SCALE);
        graphics.setRenderingHint(RenderingHints.KEY_ANTIALIASING, RenderingHints.VALUE_ANTIALIAS_ON);
        graphics.setRenderingHint(RenderingHints.KEY_STROKE_CONTROL, RenderingHints.VALUE_STROKE_PURE);
        graphics.setFont(new Font(Font.SANS_SERIF, Font.PLAIN, 12));
        graphics.setColor(Color.WHITE);
        graphics.fillRect(0, 0, WIDTH, height);
        drawn.forEach(part -> part.accept(graphics));
        ByteArrayOutputStream png = new ByteArrayOutputStream();
        ImageIO.write(image, "png", png);
        return png.toByteArray();
    }
}
