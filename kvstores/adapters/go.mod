module pinyon/kvstores/adapters

go 1.26.0

require pinyon v0.0.0

replace pinyon => ../..
