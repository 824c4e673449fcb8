"""Runs SQL in Spark, with Samsa's catalog as `samsa`. Arguments: the catalog's URL, the folder of Iceberg's jars, and a JDK.

Each line of the input is a JSON request, {"sql": "SELECT …"}, and each gets a line with the answer.
"""

import glob
import json
import os
import sys

os.environ.update(SPARK_LOCAL_IP="127.0.0.1", AWS_EC2_METADATA_DISABLED="true", PYSPARK_PYTHON=sys.executable)

from pyspark.sql import SparkSession

_, catalog, jars, java_home = sys.argv
os.environ["JAVA_HOME"] = java_home
settings = {
    "spark.driver.extraClassPath": ":".join(glob.glob(f"{jars}/*.jar")),
    "spark.driver.host": "127.0.0.1",
    "spark.driver.memory": "1g",
    "spark.ui.enabled": "false",
    "spark.ui.showConsoleProgress": "false",
    "spark.sql.shuffle.partitions": "1",
    "spark.sql.session.timeZone": "UTC",
    "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
    "spark.sql.catalog.samsa": "org.apache.iceberg.spark.SparkCatalog",
    "spark.sql.catalog.samsa.type": "rest",
    "spark.sql.catalog.samsa.uri": catalog,
    "spark.sql.catalog.samsa.cache-enabled": "false",
}
if "AWS_ENDPOINT_URL_S3" in os.environ:
    settings["spark.sql.catalog.samsa.s3.endpoint"] = os.environ["AWS_ENDPOINT_URL_S3"]
    settings["spark.sql.catalog.samsa.s3.path-style-access"] = "true"
spark = SparkSession.builder.master("local[1]").config(map=settings).getOrCreate()
spark.sparkContext.setLogLevel("OFF")

for line in sys.stdin:
    try:
        answer = {"rows": spark.sql(json.loads(line)["sql"]).collect()}
    except Exception as error:
        answer = {"error": f"{type(error).__name__}: {str(error)[:2000]}"}
    print(json.dumps(answer, default=str), flush=True)
