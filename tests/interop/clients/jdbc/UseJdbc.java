import java.nio.file.*;
import java.sql.*;
import java.util.*;

/** Prints what PostgreSQL's JDBC driver gets. Arguments: a file of statements, the URL. */
public class UseJdbc {
  public static void main(String[] args) throws Exception {
    try (Connection db = DriverManager.getConnection("jdbc:" + args[1])) {
      System.out.println(db.isValid(60) + " " + db.getTransactionIsolation() + " " + db.getSchema());
      for (String text : Files.readAllLines(Path.of(args[0]))) show(db, text);
      // From the sixth run on, the statement has a name and binary values.
      for (int run = 0; run < 7; run++) show(db, "SELECT * FROM samples WHERE id <= ? ORDER BY id LIMIT ?", 3L, run);
      ResultSet sample = db.createStatement().executeQuery("SELECT * FROM samples WHERE id < 3 ORDER BY id");
      while (sample.next())
        for (int at = 1; at <= sample.getMetaData().getColumnCount(); at++) {
          String name = sample.getMetaData().getColumnName(at);
          show(db, "SELECT id FROM samples WHERE " + name + " = ?", sample.getObject(at));
        }
      show(db, "SELECT * FROM totals WHERE customer = ANY(?)", db.createArrayOf("varchar", new String[] {"ben"}));
      db.setAutoCommit(false);
      show(db, "INSERT INTO notes VALUES (?, ?)", 9, "undone");
      db.rollback();
      PreparedStatement insert = db.prepareStatement("INSERT INTO notes VALUES (?, 'batch')");
      for (int id = 1; id <= 3; id++) {
        insert.setInt(1, id);
        insert.addBatch();
      }
      System.out.println(Arrays.toString(insert.executeBatch()));
      db.commit();
      db.setReadOnly(true);
      show(db, "SELECT * FROM notes ORDER BY id");
      db.commit();
    }
  }

  static void show(Connection db, String text, Object... values) {
    List<Object> parts = new ArrayList<>();
    try (PreparedStatement statement = db.prepareStatement(text)) {
      statement.setFetchSize(2);
      for (int at = 0; at < values.length; at++) statement.setObject(at + 1, values[at]);
      if (statement.execute()) {
        ResultSet rows = statement.getResultSet();
        ResultSetMetaData columns = rows.getMetaData();
        for (int at = 1; at <= columns.getColumnCount(); at++)
          parts.add(columns.getColumnLabel(at) + ":" + columns.getColumnTypeName(at) + ":" + columns.getPrecision(at));
        while (rows.next()) for (int at = 1; at <= columns.getColumnCount(); at++) parts.add(rows.getObject(at));
      } else parts.add(statement.getUpdateCount());
      System.out.println(text + " " + Arrays.deepToString(parts.toArray()));
    } catch (SQLException error) {
      System.out.println(text + " error " + error.getSQLState());
    }
  }
}
