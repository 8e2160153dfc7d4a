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
import javax.imageio.ImageIO;

/**
 * Draws the shapes and the labels of a chart into a PNG image. Jupyter displays PNG in every notebook, but not SVG. The
 * image has a white background, so it stays readable in a dark theme.
 */
final class PngCanvas {
    /** The horizontal position of a text relative to its x coordinate. */
    enum Alignment {
        LEFT(0),
        CENTER(0.5),
        RIGHT(1);

        private final double fractionLeftOfX;

        Alignment(double fractionLeftOfX) {
            this.fractionLeftOfX = fractionLeftOfX;
        }
    }

    /** The width in logical pixels, which are the unit of all coordinates. */
    static final int WIDTH_PX = 760;

    /** The number of image pixels per logical pixel. It keeps text sharp on high-resolution screens. */
    private static final int SCALE = 2;

    private static final int FONT_SIZE_PX = 12;
    private static final int MARGIN_PX = 10;
    private static final int CURVE_WIDTH_PX = 2;
    private static final String TEXT_COLOR = "#333333";

    static {
        // DISPLAY may refer to a display that doesn't exist.
        System.setProperty("java.awt.headless", "true");
        ImageIO.setUseCache(false);
    }

    private final BufferedImage image;
    private final Graphics2D graphics;

    PngCanvas(int heightPx) {
        image = new BufferedImage(SCALE * WIDTH_PX, SCALE * heightPx, BufferedImage.TYPE_INT_RGB);
        graphics = image.createGraphics();
        graphics.scale(SCALE, SCALE);
        graphics.setRenderingHint(RenderingHints.KEY_ANTIALIASING, RenderingHints.VALUE_ANTIALIAS_ON);
        graphics.setRenderingHint(RenderingHints.KEY_STROKE_CONTROL, RenderingHints.VALUE_STROKE_PURE);
        graphics.setFont(new Font(Font.SANS_SERIF, Font.PLAIN, FONT_SIZE_PX));

        graphics.setColor(Color.WHITE);
        graphics.fillRect(0, 0, WIDTH_PX, heightPx);
    }

    void fillRectangle(double x, double y, double width, double height, String color) {
        graphics.setColor(Color.decode(color));
        graphics.fill(new Rectangle2D.Double(x, y, width, height));
    }

    void drawLine(double x1, double y1, double x2, double y2, String color) {
        graphics.setColor(Color.decode(color));
        graphics.draw(new Line2D.Double(x1, y1, x2, y2));
    }

    void drawCurve(Shape curve, String color) {
        graphics.setColor(Color.decode(color));
        graphics.fill(new BasicStroke(CURVE_WIDTH_PX).createStrokedShape(curve));
    }

    void drawText(double x, double baseline, Alignment alignment, String text) {
        graphics.setColor(Color.decode(TEXT_COLOR));
        try {
            String shown = alignment == Alignment.LEFT ? shorten(text, WIDTH_PX - MARGIN_PX - x) : text;
            double width = graphics.getFontMetrics().stringWidth(shown);
            graphics.drawString(shown, (float) (x - alignment.fractionLeftOfX * width), (float) baseline);
        } catch (RuntimeException | InternalError | LinkageError noFonts) {
            // The machine has no fonts. The chart is still useful, because its caption contains the numbers.
        }
    }

    private String shorten(String text, double roomPx) {
        String shown = text;
        for (int end = text.length(); end > 0 && graphics.getFontMetrics().stringWidth(shown) > roomPx; end--) {
            shown = text.substring(0, end - 1) + "...";
        }
        return shown;
    }

    byte[] toPng() throws IOException {
        ByteArrayOutputStream png = new ByteArrayOutputStream();
        ImageIO.write(image, "png", png);
        return png.toByteArray();
    }
}
