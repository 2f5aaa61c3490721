module spoolcompactor

go 1.19
