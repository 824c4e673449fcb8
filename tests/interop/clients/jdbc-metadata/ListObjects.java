import java.sql.*;

/** Prints the metadata that graphical clients get from JDBC. The argument is the URL. */
public class ListObjects {
  static void show(ResultSet rows, String... columns) throws SQLException {
    while (rows.next()) {
      for (String column : columns) System.out.print(rows.getString(column) + " ");
      System.out.println();
    }
  }

  public static void main(String[] args) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:" + args[0])) {
      DatabaseMetaData data = connection.getMetaData();
      show(data.getSchemas(), "TABLE_SCHEM");
      show(data.getTables(null, "public", "%", new String[] {"TABLE", "MATERIALIZED VIEW"}), "TABLE_NAME", "TABLE_TYPE");
      show(data.getColumns(null, "public", "orders", "%"), "COLUMN_NAME", "TYPE_NAME", "COLUMN_SIZE", "IS_NULLABLE");
      show(data.getColumns(null, "public", "totals", "%"), "COLUMN_NAME", "DATA_TYPE");
      show(data.getPrimaryKeys(null, "public", "orders"), "COLUMN_NAME", "KEY_SEQ", "PK_NAME");
      show(data.getImportedKeys(null, "public", "orders"), "FK_NAME");
      System.out.println(data.getSQLKeywords().contains("ilike"));
      connection.setAutoCommit(false);
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      show(connection.createStatement().executeQuery("SELECT customer FROM totals ORDER BY 1"), "customer");
      System.out.println(connection.getTransactionIsolation());
    }
  }
}
